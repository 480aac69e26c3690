import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { TaskLogLine } from '@steppe/extension';
import { eventually, jobSpec, MockServer } from '@steppe/testing';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { shell } from '../kit/single-node.js';
import { createExtendedCluster } from './extended-cluster.js';

const lines = new Map<string, TaskLogLine>();
let isDown = false;
const store = await MockServer.start((request, response) => {
  const answer = (body: string): void => {
    const received = body
      .trimEnd()
      .split('\n')
      .map((json) => JSON.parse(json) as TaskLogLine);
    for (const line of isDown ? [] : received) lines.set(line.id, line);
    response.writeHead(isDown ? 503 : 204).end();
  };
  text(request).then(answer, () => response.destroy());
});

const cluster = createExtendedCluster({ examples: { 'log-shipper': `url = "${store.url}"` } });
const [server, worker] = [cluster.agent('server'), cluster.agent('worker')];

beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

const submit = (id: string, script: string, group: object = {}): Promise<unknown> =>
  server.put('/v1/jobs', { Job: jobSpec(id, { job: { Type: 'batch' }, group, task: { Config: shell(script) } }) });

/** Waits for the output of a job, in which a repeated line counts once. */
const shipped = (job: string, expected: readonly string[]): Promise<void> =>
  eventually(() => {
    expect([...lines.values()].filter(({ jobId }) => jobId === job).map((line) => line.text)).toEqual(expected);
  });

test('each run of a restarted task ends its last line', async () => {
  await submit('crashing', 'printf crash; exit 1', {
    RestartPolicy: { Attempts: 2, Delay: 1e6, Interval: 3_600e9, Mode: 'fail' },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
  });
  await shipped('crashing', ['crash', 'crash', 'crash']);
});

test('a task that ends while the agent is down is shipped to its last line', async () => {
  const [go, done] = [join(cluster.directory, 'go'), join(cluster.directory, 'done')];
  await submit('long', `echo before; until [ -e ${go} ]; do sleep 0.1; done; seq 3; printf last; touch ${done}`);
  await shipped('long', ['before']);
  await worker.stop('SIGKILL');
  writeFileSync(go, '');
  await eventually(() => expect(existsSync(done)).toBe(true));
  await worker.start();
  await shipped('long', ['before', '1', '2', '3', 'last']);
});

test('a short task is shipped after the store was down, its allocation was collected, and the agent was killed', async () => {
  isDown = true;
  await submit('short', 'echo first; printf last');
  const id = await eventually(async () => {
    const [allocation] = await server.json<{ ID: string; ClientStatus: string }[]>('/v1/job/short/allocations');
    expect(allocation?.ClientStatus).toBe('complete');
    return allocation?.ID ?? '';
  });
  await eventually(() => expect(worker.program.output).toMatch(/task log sink failed.*log-shipper.*answered 503/));
  await worker.put(`/v1/client/allocation/${id}/gc`);
  expect(existsSync(join(worker.dataDir, 'alloc', id))).toBe(false);
  await worker.stop('SIGKILL');
  isDown = false;
  await worker.start();
  await shipped('short', ['first', 'last']);
  expect(lines.get(`${id}/main.stdout.0:6`)).toMatchObject({ allocId: id, task: 'main', stream: 'stdout' });
  expect(worker.program.output).not.toContain('missed output');
});
