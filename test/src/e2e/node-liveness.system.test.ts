// @needs real-time
import { afterEach, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import { setTimeout as sleep } from 'node:timers/promises';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson } from '../kit/requests.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

const statusesAt = async ({ url }: BuiltAgent): Promise<readonly string[]> =>
  (await getJson<{ Status: string }[]>(`${url}/v1/nodes`)).map(({ Status }) => Status);

test('a leader that was paused for longer than the TTL expires only the node that has died', async () => {
  const host = ownLoopbackHost();
  const settings = 'min_heartbeat_ttl = "1s" heartbeat_grace = "10s"';
  const server = await cluster.addServer({ name: 'paused', host, seeds: [host], server: settings }).start();
  const [, dying] = await Promise.all([
    cluster.addWorker({ name: 'alive', servers: [host] }).start(),
    cluster.addWorker({ name: 'dying', servers: [host] }).start(),
  ]);
  await eventually(async () => expect(await statusesAt(server)).toEqual(['ready', 'ready']));

  server.program.kill('SIGSTOP');
  await dying.stop('SIGKILL');
  // The length of the fault: more than the longest TTL and its grace.
  await sleep(13_000);
  server.program.kill('SIGCONT');

  await eventually(180_000, async () => expect((await statusesAt(server)).toSorted()).toEqual(['down', 'ready']));
  const nodes = await getJson<{ ID: string; Name: string }[]>(`${server.url}/v1/nodes`);
  const id = nodes.find(({ Name }) => Name === 'alive')?.ID ?? '';
  const { Events } = await getJson<{ Events: { Message: string }[] }>(`${server.url}/v1/node/${id}`);
  expect(Events.map(({ Message }) => Message)).not.toContain('Node heartbeat missed');
});
