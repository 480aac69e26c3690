import { expect, test } from '@jest/globals';
import { reconfigured } from './reconfiguration.js';
import { DEFAULT_SETTINGS } from './settings.js';

const closed = { ...DEFAULT_SETTINGS, outerAddress: '192.0.2.1', closesPorts: true };
const opened = (text: string) =>
  reconfigured(text, { role: 'client', from: closed, to: DEFAULT_SETTINGS, obsoleteServers: [] });

test('settings that are turned off leave no key', () => {
  expect(opened('close_ports = true\nadvertise {\n  http = "a"\n  outer = "192.0.2.1"\n}\n')).toBe(
    'advertise {\n  http = "a"\n}\n',
  );
});

test('a line with more than the setting stays', () => {
  expect(opened('close_ports = true # why\nadvertise { outer = "192.0.2.1" }\n')).toBe(
    'close_ports = false # why\nadvertise { outer = "" }\n',
  );
});
