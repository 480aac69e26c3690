import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { NODES } from '@steppe/state/internal';
import { openStream, type OpenStream } from './open-stream.js';
import { nodeOf, sampleJob, startSchedulingAgent, uuidOf, type SchedulingAgent } from './scheduling-agent.js';

const TOKENS = {
  reader: 'namespace "default" { policy = "read" }',
  both: 'namespace "*" { policy = "read" } node { policy = "read" }',
  nodes: 'node { policy = "read" }',
};

let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: TOKENS,
    settings: {
      server: { enabled: true, bootstrapExpect: 1, numSchedulers: 0 },
      eventStream: { maxPerToken: 3, maxTotal: 5 },
    },
  });
  await agent.put('/v1/namespace', { Name: 'team' }, 'root');
});
afterAll(() => agent.stop());

const PATH = '/v1/event/stream';

interface EventsWire {
  readonly Events: readonly {
    readonly Type: string;
    readonly Payload: { readonly Job: { readonly Status: string; readonly TaskGroups: readonly object[] } };
  }[];
}

test('streams events of jobs and their evaluations in the order of the writes', async () => {
  const stream = await openStream(agent, `${PATH}?topic=Job:web&topic=Evaluation:web&topic=Node`, { token: 'both' });
  await agent.put('/v1/jobs', { Job: sampleJob('other') }, 'root');
  const registered = (await agent.put('/v1/jobs', { Job: sampleJob('web') }, 'root')).json() as {
    JobModifyIndex: number;
  };
  await agent.state.transact((tx) => tx.put(NODES, nodeOf(uuidOf(1))));
  await agent.request('/v1/job/web?purge=true', { method: 'DELETE', token: 'root' });
  await stream.readUntil((text) => text.split('\n').length > 4);
  stream.leave();
  const lines = stream.text
    .split('\n')
    .filter((line) => line !== '' && line !== '{}')
    .map(
      (line) => JSON.parse(line) as { Index: number; Events: readonly { Topic: string; Type: string; Key: string }[] },
    );
  expect(lines.map(({ Events }) => Events.map(({ Topic, Type }) => `${Topic} ${Type}`).toSorted())).toEqual([
    ['Evaluation JobRegistered', 'Job JobRegistered'],
    ['Node NodeRegistration'],
    // The purge also ends the evaluation that was still pending.
    ['Evaluation JobDeregistered', 'Evaluation JobDeregistered', 'Job JobDeregistered'],
  ]);
  expect(lines[0]).toMatchObject({
    Index: registered.JobModifyIndex,
    Events: expect.arrayContaining([
      expect.objectContaining({
        Topic: 'Job',
        Key: 'web',
        Namespace: 'default',
        Payload: { Job: expect.objectContaining({ ID: 'web', JobModifyIndex: registered.JobModifyIndex }) },
      }),
    ]),
  });
  const again = await openStream(agent, `${PATH}?topic=Job:web&index=${registered.JobModifyIndex}`, {
    token: 'reader',
  });
  expect(await again.readUntil('"JobRegistered"')).not.toContain('"Evaluation"');
  expect(again.response.headers.has('X-Steppe-Event-Gap')).toBe(false);
  again.leave();
});

test.each([true, false])('a gap has a header, and a line only on request: %s', async (gaps) => {
  await agent.put('/v1/jobs', { Job: sampleJob(`gaps-${gaps}`) }, 'root');
  const stream = await openStream(agent, `${PATH}?index=1000000&gaps=${gaps}`, { token: 'root' });
  expect(stream.response.headers.get('X-Steppe-Event-Gap')).toBe('true');
  expect((await stream.readUntil('"Events"')).startsWith('{}\n{"Gap":true}\n')).toBe(gaps);
  stream.leave();
});

test.each([
  ['with all events in memory', 'index=0', (indexes: readonly number[]) => indexes],
  ['with all events in memory without an index', '', (indexes: readonly number[]) => indexes],
  ['with the newest event if the index is ahead', 'index=100000', (indexes: readonly number[]) => indexes.slice(-1)],
])('starts %s', async (_, query, selected) => {
  const indexes: number[] = [];
  for (const Name of ['first', 'second']) {
    const reply = await agent.put('/v1/node/pools', { Name }, 'root');
    indexes.push(Number(reply.headers.get('x-nomad-index')));
  }
  const stream = await openStream(agent, `${PATH}?${query}`, { token: 'root' });
  const text = await stream.readUntil(`"Index":${indexes[1]}}\n`);
  stream.leave();
  expect(text.startsWith('{}\n')).toBe(true);
  const sent = [...text.matchAll(/"Index":(\d+)\}\n/g)].map(([, index]) => Number(index));
  expect(sent.filter((index) => index >= (indexes[0] ?? 0))).toEqual(selected(indexes));
  if (query === 'index=100000') expect(sent).toHaveLength(1);
});

test('publishes a job when its status changes', async () => {
  const working = await startSchedulingAgent({ settings: { server: { enabled: true, bootstrapExpect: 1 } } });
  await working.state.transact((tx) => tx.put(NODES, nodeOf(uuidOf(1))));
  const stream = await openStream(working, `${PATH}?topic=Job:web`);
  await working.put('/v1/jobs', { Job: sampleJob('web') });
  const text = await stream.readUntil('"PlanResult"');
  stream.leave();
  const jobs = text
    .split('\n')
    .flatMap((line) => (line.includes('Events') ? (JSON.parse(line) as EventsWire).Events : []));
  expect(jobs.map(({ Type, Payload: { Job } }) => [Type, Job.Status, Job.TaskGroups.length])).toEqual([
    ['JobRegistered', 'pending', 1],
    ['PlanResult', 'running', 1],
  ]);
  await working.stop();
});

test.each([
  ['reader', '?topic=Job', 200],
  ['reader', '?topic=Job&namespace=team', 403],
  // Nomad: all namespaces require the right to read each of them.
  ['reader', '?topic=Job&namespace=*', 403],
  ['both', '?topic=Job&namespace=*', 200],
  ['reader', '?topic=Node', 403],
  ['nodes', '?topic=Node', 200],
  ['both', '?topic=Job&topic=Node', 200],
  ['both', '', 403],
  ['both', '?topic=ACLToken', 403],
  ['root', '', 200],
  ['both', '?topic=:x', 400],
  ['both', '?topic=Job:::*', 400],
])('"%s" requests %s: %i', async (token, query, status) => {
  const stream = await openStream(agent, PATH + query, { token });
  expect(stream.response.status).toBe(status);
  stream.leave();
});

test('ends when the token is deleted', async () => {
  const made = await agent.put('/v1/acl/token', { Name: 'short', Type: 'client', Policies: ['reader'] }, 'root');
  const { AccessorID, SecretID } = made.json() as { AccessorID: string; SecretID: string };
  const stream = await openStream(agent, `${PATH}?topic=Job`, { headers: { 'X-Nomad-Token': SecretID } });
  expect(stream.response.status).toBe(200);
  await agent.request(`/v1/acl/token/${AccessorID}`, { method: 'DELETE', token: 'root' });
  await stream.readAll();
});

test('limits the streams per token and agent, and frees a place when a reader disconnects', async () => {
  const open = (token: string) => openStream(agent, `${PATH}?topic=Job`, { token });
  const streams: OpenStream[] = [];
  for (const token of ['reader', 'reader', 'reader', 'both', 'root']) {
    await eventually(async () => {
      const stream = await open(token);
      expect(stream.response.status).toBe(200);
      streams.push(stream);
    });
    if (streams.length === 3) {
      expect(await agent.request(`${PATH}?topic=Job`, { token })).toMatchObject({
        status: 429,
        text: 'this token has reached its limit of 3 open event streams',
      });
    }
  }
  expect(await agent.request(PATH, { token: 'root' })).toMatchObject({
    status: 429,
    text: 'the agent has reached its limit of 5 open event streams',
  });
  streams.pop()?.leave();
  await eventually(async () => {
    const stream = await open('root');
    expect(stream.response.status).toBe(200);
    streams.push(stream);
  });
  for (const stream of streams) stream.leave();
});

test('is not available if events are disabled; schedulers start with the configured settings', async () => {
  const defaultSchedulerConfig = { schedulerAlgorithm: 'spread', preemptionConfig: { systemSchedulerEnabled: false } };
  const settings = { server: { enableEventBroker: false, defaultSchedulerConfig } };
  const quiet = await startSchedulingAgent({ tokens: TOKENS, settings });
  const reply = await quiet.request(`${PATH}?topic=Node`, { token: 'nodes' });
  expect([reply.status, reply.text]).toEqual([400, 'there are no events: server.enable_event_broker is false']);
  expect(await quiet.get('/v1/operator/scheduler/configuration', 'root')).toMatchObject({
    SchedulerConfig: { SchedulerAlgorithm: 'spread', PreemptionConfig: { SystemSchedulerEnabled: false } },
  });
  await quiet.stop();
});

test('recent events show what the token may read', async () => {
  await agent.put('/v1/jobs', { Job: sampleJob('hidden', { Namespace: 'team' }) }, 'root');
  await agent.put('/v1/jobs', { Job: sampleJob('gone') }, 'root');
  await agent.request('/v1/job/gone?purge=true', { method: 'DELETE', token: 'root' });
  const scopes = async (namespace: string, token: string): Promise<ReadonlySet<string>> => {
    const reply = await agent.request(`/v1/event/recent?namespace=${namespace}`, { token });
    const events = reply.json() as readonly { Topic: string; Namespace: string }[];
    return new Set(events.map(({ Topic, Namespace }) => Namespace || Topic));
  };
  expect(await scopes('*', 'reader')).toEqual(new Set(['default']));
  expect(await scopes('*', 'nodes')).toEqual(new Set(['Server']));
  expect(await scopes('team', 'both')).toEqual(new Set(['team', 'Server']));
  expect(await agent.get('/v1/event/recent?limit=1', 'reader')).toMatchObject([{ ID: 'gone', Message: 'Job purged' }]);
  expect((await agent.request('/v1/event/recent?namespace=team', { token: 'reader' })).status).toBe(403);
  expect((await agent.request('/v1/event/recent?namespace=*')).status).toBe(403);
  expect((await agent.request('/v1/event/recent?limit=0', { token: 'both' })).status).toBe(400);
});
