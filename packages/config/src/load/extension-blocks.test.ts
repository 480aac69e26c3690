import { expect, test } from '@jest/globals';
import { inspect } from 'node:util';
import { encodeAgentConfig } from '../wire/encode-agent-config.js';
import { loadAgentConfig, type LoadedConfig } from './load-agent-config.js';

const load = (texts: Readonly<Record<string, string>>): LoadedConfig =>
  loadAgentConfig(
    { flags: { dev: true, config: Object.keys(texts) }, environment: {} },
    {
      files: { isFolder: () => false, listFiles: () => [], readFile: (file) => texts[file] ?? '' },
      interfaces: () => [],
      cpuCount: 2,
    },
  );

const SETTINGS = {
  list: ['a', 1.5, true],
  Nested: { deep: { on: true } },
  team: { red: { size: 1 }, blue: { size: 2 } },
  rule: [{ n: 1 }, { n: 2 }],
  one: [{ n: 1 }],
  empty: {},
};

test.each([
  [
    'HCL',
    `extension "policy" {
      module = "./policy.mjs"
      config {
        list = ["a", 1.5, true]
        Nested { deep { on = true } }
        team "red" { size = 1 }
        team "blue" { size = 2 }
        rule { n = 1 }
        rule { n = 2 }
        one = [{ n = 1 }]
        empty {}
      }
    }`,
  ],
  ['JSON', JSON.stringify({ extension: { policy: { module: './policy.mjs', config: SETTINGS } } })],
  ['JSON with lists', JSON.stringify({ extension: [{ policy: [{ module: './policy.mjs', config: [SETTINGS] }] }] })],
])('the settings of an extension in %s become plain values', (_format, text) => {
  expect(load({ '/etc/steppe/a': text }).config.extension).toEqual([
    { name: 'policy', module: './policy.mjs', directory: '/etc/steppe', timeoutMs: 30_000, config: SETTINGS },
  ]);
});

test('a later file merges nested blocks and replaces lists, and the module stays relative to its own file', () => {
  const { config } = load({
    '/a/a.hcl': 'extension "x" { module = "./x.mjs" config { list = [1] db { host = "h" password = "" } } }',
    '/b/b.hcl': 'extension "x" { config { list = [2] db { password = "hunter2" } } }',
  });
  expect(config.extension).toMatchObject([
    { directory: '/a', config: { list: [2], db: { host: 'h', password: 'hunter2' } } },
  ]);
  expect(inspect(encodeAgentConfig(config, { version: '1.0.0', metadata: '' }), { depth: null })).not.toContain(
    'hunter2',
  );
});

test.each([
  ['extension "x" {}', 'extension "x": module is missing'],
  ['extension { module = "m" }', 'an extension block needs a name'],
  ['extension "a b" { module = "m" }', 'extension "a b": a name has up to 128 letters'],
  ['extension "x" { module = "m" confg {} }', 'extension unexpected keys confg (line 1)'],
  ['extension "x" { module = "m" config = "hunter2" }', 'extension.config must be a block (line 1)'],
  ['extension "x" { module = "m" timeout = "2h" }', 'timeout must be at most 1h'],
])('%s is refused', (text, problem) => {
  expect(() => load({ '/a.hcl': text })).toThrow(problem);
});

test.each(['plugin "acme" {}', 'plugin_dir = "/opt/plugins"'])(
  '%s gets a warning that points to extensions',
  (text) => {
    expect(load({ '/a.hcl': text }).warnings.join('\n')).toContain('use an "extension" block');
  },
);
