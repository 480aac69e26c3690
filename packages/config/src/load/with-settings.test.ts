import { describe, expect, test } from '@jest/globals';
import { Secret } from '@steppe/values';
import type { AgentSettings } from '../schema/agent-settings.js';
import type { Layer } from '../schema/layer.js';
import { checkSettings } from '../validate/check-settings.js';
import { devAgentConfig } from './dev-agent-config.js';
import { defaultAgentConfig } from './load-agent-config.js';
import { withSettings } from './with-settings.js';

const defaults = defaultAgentConfig();
const invalid = (message: string) => expect.objectContaining({ code: 'CONFIG_INVALID', message });

describe('withSettings', () => {
  test.each<[Layer, string]>([
    [{ acl: { enabeld: true } }, 'acl.enabeld is not a setting; did you mean enabled?'],
    [{ data_dir: '/x' }, 'data_dir is not a setting; did you mean dataDir?'],
    [{ server: { heartbeat_grace: '1s' } }, 'server.heartbeat_grace is not a setting; did you mean heartbeatGraceMs?'],
    [{ zzzzzz: 1 }, 'zzzzzz is not a setting'],
    [{ constructor: 1 }, 'constructor is not a setting'],
    [{ plugin: [{ name: 'a', confg: {} }] }, 'plugin[0].confg is not a setting; did you mean config?'],
    [{ plugin: [{ name: 'a', settings: { arg: [] } }] }, 'plugin[0].settings.arg is not a setting; did you mean args?'],
    [
      { plugin: [{ name: 'docker', config: { volumes: [{ enable: true }] } }] },
      'plugin[0].config.volumes.enable is not a setting; did you mean enabled?',
    ],
    [
      { client: { drainOnShutdown: { dedline: '1s' } } },
      'client.drainOnShutdown.dedline is not a setting; did you mean deadline?',
    ],
    [{ plugin: [{ config: {} }] }, 'plugin[0].name is missing'],
    [{ plugin: { name: 'a' } }, 'plugin must be a list'],
    [{ acl: { enabled: 'true' } }, 'acl.enabled must be true or false, got "true"'],
    [{ acl: true }, 'acl must be an object'],
    [{ acl: [{ enabled: true }] }, 'acl must be an object'],
  ])('refuses %j', (settings, message) => {
    expect(() => withSettings(defaults, settings)).toThrow(invalid(`settings.${message}`));
  });

  test('does not compile with a misspelt key or a wrong type', () => {
    const variable = { server: { bootstrap_expect: 1 } };
    // @ts-expect-error unknown key
    expect(() => withSettings(defaults, { acl: { enabeld: true } })).toThrow();
    // @ts-expect-error unknown key in a variable
    expect(() => withSettings(defaults, variable)).toThrow();
    // @ts-expect-error unknown key in a named block
    expect(() => withSettings(defaults, { plugin: [{ name: 'a', confg: {} }] })).toThrow();
    // @ts-expect-error wrong type
    expect(() => withSettings(defaults, { ports: { http: '80' } })).toThrow();
    // @ts-expect-error not a block
    expect(() => withSettings(defaults, { acl: true })).toThrow();
  });

  test('takes typed settings, and records at any depth', () => {
    const typed: AgentSettings = { acl: { enabled: true }, region: undefined };
    const server: Layer = { enabled: true };
    expect(withSettings(withSettings(defaults, typed), { server })).toMatchObject({
      region: 'global',
      acl: { enabled: true },
      server: { enabled: true },
    });
  });

  test('takes named blocks in both forms, with any config for other plugins', () => {
    const flat = withSettings(defaults, { plugin: [{ name: 'acme', config: { a: 1 } }] });
    expect(flat.plugin).toEqual([{ name: 'acme', args: [], config: { a: 1 } }]);
    expect(withSettings(defaults, { plugin: [{ name: 'acme', settings: { config: { a: 1 } } }] })).toEqual(flat);
  });

  test('takes a whole configuration', () => {
    const config = devAgentConfig({ client: { hostVolume: [{ name: 'data', path: '/data' }] } });
    expect(withSettings(defaults, config)).toEqual(config);
  });

  test('turns a string into a secret', () => {
    const { encrypt } = withSettings(defaults, { server: { encrypt: 'key' } }).server;
    expect(encrypt.equals(new Secret('key'))).toBe(true);
  });
});

test('checkSettings refuses unknown keys at any depth', () => {
  const check = (changes: Layer) => () => checkSettings({ ...defaults, ...changes });
  expect(check({ acl: { ...defaults.acl, enabeld: true } })).toThrow(
    invalid('config.acl.enabeld is not a setting; did you mean enabled?'),
  );
  expect(check({ plugin: [{ name: 'a', confg: {} }] })).toThrow(
    invalid('config.plugin[0].confg is not a setting; did you mean config?'),
  );
  expect(check({ plugin: [{ name: 'a', config: {} }] })).not.toThrow();
});

test('devAgentConfig lets false and 0 override the settings of development mode', () => {
  expect(devAgentConfig({ client: { enabled: false }, ports: { http: 0 } })).toMatchObject({
    devMode: true,
    server: { enabled: true },
    client: { enabled: false },
    ports: { http: 0, rpc: 4647 },
    advertise: { rpc: '127.0.0.1:4647' },
  });
});
