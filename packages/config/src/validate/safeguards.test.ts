import { expect, test } from '@jest/globals';
import { load } from '../testing/load.js';

const start = (setting: string) =>
  load({
    files: {
      '/x.hcl': `data_dir = "/d"\nserver {\nenabled = true\ndefault_scheduler_config { safeguards { ${setting} } }\n}`,
    },
  });

test.each(['hold_csi_volumes', 'keep_mount_flags', 'halt_drains', 'halt_restarts', 'strict_namespaces'])(
  'the safeguard %s can only be true',
  (key) => {
    expect(start(`${key} = true`).warnings).toEqual(start('').warnings);
    expect(() => start(`${key} = false`)).toThrow(`${key} can only be true, because`);
  },
);
