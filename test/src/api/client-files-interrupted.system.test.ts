import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { Cluster } from '../kit/cluster.js';
import { shellTask, type RunningAlloc } from './running-job.js';

const cluster = new Cluster();
const server = cluster.addServer({ name: 'server' });
const worker = cluster.addWorker({ servers: [server.host], config: 'plugin "raw_exec" { config { enabled = true } }' });
/** This sparse file takes no room, and no reader reaches its end. */
const FILE = 'alloc/logs/main.stdout.9';
let id = '';

beforeAll(async () => {
  await cluster.start();
  const Tasks = [shellTask('main', `truncate -s 1T ../${FILE}; exec sleep 600`)];
  await server.put('/v1/jobs', { Job: { ID: 'large', TaskGroups: [{ Name: 'main', Tasks }] } });
  await eventually(async () => {
    id = (await server.json<readonly RunningAlloc[]>('/v1/job/large/allocations'))[0]?.ID ?? '';
    await server.json(`/v1/client/fs/stat/${id}?path=${FILE}`);
  });
});
afterAll(() => cluster.stop());

test.each([
  ['the node stops', worker, 'SIGINT'],
  ['the node is killed', worker, 'SIGKILL'],
  ['the forwarding server stops', server, 'SIGINT'],
] as const)('plain content ends as a broken response if %s', async (_, victim, signal) => {
  await eventually(() => server.json(`/v1/client/fs/stat/${id}?path=${FILE}`));
  const paths = [`cat/${id}?path=${FILE}`, `readat/${id}?path=${FILE}`, `logs/${id}?task=main&type=stdout&plain=true`];
  const urls = [...new Set([server, victim])].flatMap(({ url }) => paths.map((path) => `${url}/v1/client/fs/${path}`));
  const responses = await Promise.all(urls.map((url) => fetch(url, { headers: { 'Accept-Encoding': 'identity' } })));
  const ends = responses.map(async ({ body }) =>
    body?.pipeTo(new WritableStream()).then(
      () => 'complete',
      () => 'broken',
    ),
  );
  await victim.stop(signal);
  const outcomes = await Promise.all(ends);
  await victim.start();
  expect(outcomes).toEqual(urls.map(() => 'broken'));
});
