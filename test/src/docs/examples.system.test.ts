import { describe, expect, jest, test } from '@jest/globals';
import { canonicalJob, JOB_WIRE, jobProblems, parseJobHcl } from '@steppe/domain';
import { sameSpecification } from '@steppe/domain/internal';
import { eventually, freePort, ownLoopbackHost } from '@steppe/testing';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const directory = fileURLToPath(new URL('../../../examples', import.meta.url));
const jobs = readdirSync(directory)
  .filter((name) => name.endsWith('.hcl'))
  .map((name) => name.replace('.hcl', ''));
const defaults = { priority: 50, region: 'global' };
const readExample = (name: string) =>
  canonicalJob(parseJobHcl(readFileSync(join(directory, `${name}.hcl`), 'utf8')), defaults);

test('there is an example of each kind', () => {
  expect(jobs.map((name) => readExample(name).type).toSorted()).toEqual(['batch', 'service', 'system']);
});

describe.each(jobs)('examples/%s', (name) => {
  test('is a valid job', () => {
    expect(jobProblems(readExample(name), { maxPriority: 100 })).toEqual([]);
  });

  test('is the same job in HCL and in JSON', () => {
    const { Job } = JSON.parse(readFileSync(join(directory, `${name}.json`), 'utf8')) as { readonly Job: unknown };
    expect(sameSpecification(canonicalJob(JOB_WIRE.decode(Job, 'Job'), defaults), readExample(name))).toBe(true);
  });

  test('includes its modules', () => {
    const configs = readExample(name).taskGroups.flatMap(({ tasks }) => tasks.map(({ config }) => config));
    for (const { module } of configs) {
      if (typeof module !== 'string') continue;
      expect(existsSync(module.replace('${meta.examples}', directory))).toBe(true);
    }
  });
});

interface TaskInput {
  readonly signal: AbortSignal;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly allocation: { readonly id: string; readonly task: string };
}

test('the web service responds until it is stopped', async () => {
  const { default: web } = (await import(pathToFileURL(join(directory, 'web.mjs')).href)) as {
    readonly default: (input: TaskInput) => Promise<void>;
  };
  const said = jest.spyOn(console, 'log').mockImplementation(() => undefined);
  const host = ownLoopbackHost();
  const port = await freePort(host);
  const stop = new AbortController();
  const ended = web({
    signal: stop.signal,
    args: ['Servus'],
    env: { NOMAD_PORT_http: `${port}`, NOMAD_IP_http: host, NOMAD_ADDR_http: `${host}:${port}` },
    allocation: { id: 'a1', task: 'server' },
  });
  await eventually(async () => {
    const reply = await fetch(`http://${host}:${port}/`);
    expect(await reply.text()).toBe('Servus from server (a1)\n');
  });
  stop.abort();
  await ended;
  expect(said.mock.calls.flat()).toContain('GET /');
  said.mockRestore();
});
