import { afterAll, describe, expect, test } from '@jest/globals';
import { loadAgentConfig } from '@steppe/config';
import { ownLoopbackHost, removeDirectory } from '@steppe/testing';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { finished, steppe, steppeWorker } from '../e2e/built-agent.js';
import { AGENT_KEYS } from './agent-keys.js';
import type { SchemaKey } from './agent-schema.js';
import { AGENT_SCHEMA_KEYS, PLUGIN_SCHEMA_KEYS } from './agent-schema.js';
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
  const directory = mkdtempSync(join(tmpdir(), 'steppe-keys-'));
  afterAll(() => removeDirectory(directory));
  const unsupported = ALL.filter(isUnsupported);
  const unreported = (text: string) => unsupported.filter((key) => !isReported(key, text)).map(({ key }) => key);

  function write(role: string, { isComplete = true } = {}): string {
    const host = ownLoopbackHost();
    const file = join(directory, `${role}.hcl`);
    const own = `data_dir = "${join(directory, role)}" bind_addr = "${host}" ${role} { enabled = true }
      advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
      consul { enabled = false }
      client { options { "driver.allowlist" = "raw_exec" } }`;
    writeFileSync(file, [own, ...(isComplete ? unsupported.map(({ text }) => text) : [])].join('\n'));
    return file;
  }

  test('is valid, with a warning for each', async () => {
    const { code, text } = await finished(steppe('config', 'validate', write('server')));
    expect([code, unreported(text)]).toEqual([0, []]);
  });

  test('starts a worker, which warns about each', async () => {
    const worker = steppeWorker(`-config=${write('client')}`);
    await worker.waitFor('==> Steppe agent started!');
    worker.kill('SIGTERM');
    await worker.exit;
    expect(unreported(worker.output)).toEqual([]);
  });

  test('is warned about when a server reloads it', async () => {
    const server = steppe('agent', `-config=${write('server', { isComplete: false })}`);
    await server.waitFor('==> Steppe agent started!');
    write('server');
    server.kill('SIGHUP');
    await server.waitFor('unless an extension reads them');
    await server.waitFor('no effect in Steppe');
    server.kill('SIGTERM');
    await server.exit;
    expect(unreported(server.output)).toEqual([]);
  });
});
