import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { steppePath } from '../kit/programs.js';
import { getJson, request } from '../kit/requests.js';

const cluster = new Cluster();
let server: BuiltAgent;
beforeAll(async () => {
  const [host, other] = [ownLoopbackHost(), ownLoopbackHost()];
  server = await cluster.addServer({ name: 's', host, seeds: [host] }).start();
  await cluster
    .addWorker({ name: 'w', host: other, servers: [host], config: 'plugin "raw_exec" { config { enabled = true } }' })
    .start();
  const task = { Name: 'main', Driver: 'raw_exec', Config: { command: '/bin/sleep', args: ['600'] } };
  const Job = { ID: 'shop', TaskGroups: [{ Name: 'g', Tasks: [task] }] };
  await request(`${server.url}/v1/jobs`, { method: 'PUT', body: { Job } });
  await eventually(async () => {
    const allocs = await getJson<{ ClientStatus: string }[]>(`${server.url}/v1/job/shop/allocations`);
    expect(allocs[0]?.ClientStatus).toBe('running');
  });
});
afterAll(() => cluster.stop());

const exec = (...args: readonly string[]): readonly string[] => [
  process.execPath,
  steppePath,
  'exec',
  `-address=${server.url}`,
  ...args,
];

test('a pipe leads through a command on another machine', () => {
  const [program = '', ...args] = exec('-job', 'shop', 'sh', '-c', 'tr a-z A-Z; echo "$NOMAD_TASK_NAME" >&2; exit 7');
  const input = 'line\n'.repeat(50_000);
  const { status, stdout, stderr } = spawnSync(program, args, { input, encoding: 'utf8', maxBuffer: 1e7 });
  expect([status, stderr]).toEqual([7, 'main\n']);
  expect(stdout).toBe(input.toUpperCase());
});

test('a terminal leads to a shell on another machine', () => {
  const command = `stty cols 97 rows 21; ${exec('-job', 'shop', 'sh').join(' ')}`;
  const { status, stdout } = spawnSync('script', ['-qec', command, '/dev/null'], {
    input: 'stty size; exit 5\n',
    encoding: 'utf8',
  });
  // The prompt may precede the output, because the input is typed ahead.
  expect(stdout).toMatch(/\b21 97\r?$/m);
  expect(status).toBe(5);
});
