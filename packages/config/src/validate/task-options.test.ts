import { expect, test } from '@jest/globals';
import { load } from '../testing/load.js';

const warningsOf = (settings: string): readonly string[] =>
  load({ files: { '/x.hcl': `data_dir = "/d"\nclient {\nenabled = true\n${settings}\n}` } }).warnings.filter(
    (warning) => !warning.includes('mTLS'),
  );

test.each([
  ['options { "alloc_dir.mounts" = "no" }', '"no" counts as "true"'],
  ['options { "user.checked_drivers" = "exce" }', 'its tasks can run as root'],
  ['options { "env.denylist" = "MY_*" }', 'takes exact names'],
  ['chroot_env { "/opt" = "local/opt" }', '"local/opt" of chroot_env has no effect'],
])('%s gets a warning', (settings, warning) => {
  expect(warningsOf(settings)).toEqual([expect.stringContaining(warning)]);
});

test('ordinary values get none', () => {
  const options = '"alloc_dir.mounts" = false\n"user.checked_drivers" = "docker, exec"\n"env.denylist" = "A"';
  expect(warningsOf(`options {\n${options}\n}\nchroot_env {\n"/srv" = "/"\n"/opt" = "/localized"\n}`)).toEqual([]);
});

test.each([
  'hold_host_volumes = %',
  'options { "secret.restart_on_expiry" = "%" }',
  'options { "secret_programs.check_owner" = "%" }',
])('%s can only be true', (settings) => {
  expect(warningsOf(settings.replace('%', 'true'))).toEqual([]);
  expect(() => warningsOf(settings.replace('%', 'false'))).toThrow('can only be true');
});
