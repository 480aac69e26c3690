import { afterAll, describe, expect, test } from '@jest/globals';
import { loadAgentConfig } from '@steppe/config';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe, type App } from '../kit/programs.js';
import { AGENT_KEYS } from './agent-keys.js';
import { AGENT_SCHEMA_KEYS, PLUGIN_SCHEMA_KEYS, type SchemaKey } from './agent-schema.js';
import { DRIVER_KEYS } from './driver-keys.js';
import { covers, NO_PROBLEMS, tableProblems } from './key-lists.js';

const UNSUPPORTED = [...AGENT_KEYS, ...DRIVER_KEYS].flatMap((row) => ('outcome' in row ? row.keys : []));
const ALL = [...AGENT_SCHEMA_KEYS, ...PLUGIN_SCHEMA_KEYS];
const isUnsupported = ({ key }: SchemaKey): boolean => UNSUPPORTED.some((entry) => covers(entry, key));

/** Whether the warnings in a text name the key, or a block around it. */
function isReported({ path }: SchemaKey, text: string): boolean {
  const named = [...text.matchAll(/These settings have no effect[^:]*: (.*)/g)].flatMap(([, list = '']) =>
    list.split(', '),
  );
  return named.some((name) => `${path}.`.startsWith(`${name}.`));
}

function warningsAbout({ text }: SchemaKey): string {
  const files = { isFolder: () => false, listFiles: () => [], readFile: () => text };
  const request = { flags: { dev: true, config: ['/x.hcl'] }, environment: {} };
  return loadAgentConfig(request, {
    files,
    interfaces: () => [{ interface: 'eth0', address: '10.1.2.3', internal: false }],
    cpuCount: 2,
  }).warnings.join('\n');
}

test('every key of an agent has an effect that a test observes, or is listed as unsupported', () => {
  const keys = AGENT_SCHEMA_KEYS.map(({ key }) => key);
  expect(keys).toEqual(expect.arrayContaining(['agent.client.template.wait.min', 'agent.client.options.env.denylist']));
  expect(tableProblems(AGENT_KEYS, keys)).toEqual(NO_PROBLEMS);
});

test('exactly the unsupported keys produce a warning, each one alone and even with its default value', () => {
  expect(ALL.filter((key) => isReported(key, warningsAbout(key)) !== isUnsupported(key)).map(({ key }) => key)).toEqual(
    [],
  );
});

describe('a file with all unsupported keys', () => {
  const cluster = new Cluster();
  afterAll(() => cluster.stop());
  const unsupported = ALL.filter(isUnsupported);
  const unreported = (text: string) => unsupported.filter((key) => !isReported(key, text)).map(({ key }) => key);

  const allKeys = unsupported.map(({ text }) => text).join('\n');

  function addAgent(app: App): BuiltAgent {
    const config = `${app === 'server' ? 'server' : 'client'} { enabled = true }
      consul { enabled = false }
      client { options { "driver.allowlist" = "raw_exec" } }`;
    return cluster.add({ app, config });
  }

  test('is valid, with a warning for each', async () => {
    const { code, text } = await finished(steppe('config', 'validate', addAgent('server').writeConfig(allKeys)));
    expect([code, unreported(text)]).toEqual([0, []]);
  });

  test('starts a worker, which warns about each', async () => {
    const worker = await addAgent('worker').start({ config: allKeys });
    await worker.stop('SIGTERM');
    expect(unreported(worker.program.output)).toEqual([]);
  });

  test('is warned about when a server reloads it', async () => {
    const server = await addAgent('server').start();
    server.writeConfig(allKeys);
    server.program.kill('SIGHUP');
    await server.program.waitFor('unless an extension reads them');
    await server.program.waitFor('no effect in Steppe');
    await server.stop('SIGTERM');
    expect(unreported(server.program.output)).toEqual([]);
  });
});
