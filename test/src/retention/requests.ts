import { eventually } from '@steppe/testing';
import { equal, ok, rejects } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { on, once } from 'node:events';
import { driven, type Activities, type Activity } from './activity.js';
import type { AgentApi } from './agent-api.js';
import { runJob, service, task } from './jobs.js';
import type { ProbedRegion } from './probed-region.js';

/** Queries, and streams that their callers abandon. Both agents get each of them, so one serves it and one relays it. */
export async function startRequests(region: ProbedRegion): Promise<Activities> {
  const allocId = await runJob(region, 'streams', { Tasks: [task({ Services: [service('streams')] })] });
  const atBoth = (work: (agent: AgentApi, serial: number) => Promise<unknown>): Activity =>
    driven((serial) => Promise.all([region.server, region.client].map((agent) => work(agent, serial))));
  const abandoned = (path: string): Activity => atBoth((agent) => abandonStream(agent, path));
  return {
    'abandoned event streams': abandoned('/v1/event/stream?topic=Job&index=1'),
    'abandoned monitors': abandoned(`/v1/agent/monitor?log_level=trace&node_id=${region.nodeId}`),
    'abandoned log streams': abandoned(`/v1/client/fs/logs/${allocId}?task=main&type=stdout&follow=true`),
    'abandoned streams of log changes': abandoned(`/v1/steppe/client/log-changes/${allocId}?follow=true`),
    'abandoned exec sessions': atBoth((agent) => abandonExec(agent, allocId)),
    'blocking queries that are woken, time out and are abandoned': atBoth(block),
    'denied requests': atBoth((agent) => rejects(agent.withToken(randomUUID()).text('/v1/jobs'), /: 403 /)),
    'DNS queries': atBoth(resolve),
  };
}

/** Resets the client's connections, and waits until calls succeed in both directions. */
export const reconnects = ({ link, server, client, nodeId }: ProbedRegion): Activities => ({
  reconnects: driven(async () => {
    link.setFault('closed');
    link.setFault('none');
    await eventually(() => client.text('/v1/jobs'));
    await eventually(() => server.text(`/v1/client/stats?node_id=${nodeId}`));
  }),
});

async function abandonStream(agent: AgentApi, path: string): Promise<void> {
  const response = await agent.open('GET', path);
  const { done } = await response[Symbol.asyncIterator]().next();
  ok(done !== true, `${path} ended without data`);
  response.destroy();
}

async function abandonExec(agent: AgentApi, allocId: string): Promise<void> {
  const command = encodeURIComponent(JSON.stringify(['/bin/sh', '-c', 'echo started; exec sleep 600']));
  const socket = agent.webSocket(`/v1/client/allocation/${allocId}/exec?task=main&command=${command}`);
  for await (const [frame] of on(socket, 'message', { close: ['close'] })) {
    if (String(frame).includes('stdout')) return socket.terminate();
  }
  throw new Error('the session ended without output');
}

async function block(agent: AgentApi, serial: number): Promise<void> {
  const path = `/v1/var/watched/${agent.host.replaceAll('.', '-')}/${serial}`;
  const write = (value: string): Promise<{ ModifyIndex: number }> => agent.json('PUT', path, { Items: { value } });
  const { ModifyIndex } = await write('old');
  const read = async (wait: string): Promise<string> =>
    (await agent.json<{ Items: { value: string } }>('GET', `${path}?index=${ModifyIndex}&wait=${wait}`)).Items.value;
  const abandoned = agent.send('GET', `${path}?index=999999999`);
  await once(abandoned, 'finish');
  // The other two queries begin to wait while this one times out.
  const [woken] = await Promise.all([read('5m'), read('20ms').then(() => write('new'))]);
  equal(woken, 'new');
  abandoned.destroy();
  await agent.json('DELETE', path);
}

async function resolve({ host }: AgentApi, serial: number): Promise<void> {
  const resolver = new Resolver();
  resolver.setServers([`${host}:8600`]);
  await eventually(async () => equal((await resolver.resolveSrv('streams.service.nomad')).length, 1));
  await eventually(() => rejects(resolver.resolve4(`unknown-${serial}.service.nomad`), { code: 'ENOTFOUND' }));
}
