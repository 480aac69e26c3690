import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { defineRpcStream, rpcStreamEndpoint } from '@steppe/rpc';
import { eventually } from '@steppe/testing';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { fetchRpcAddress, UntrustedNode } from './untrusted-node.js';

let server: TestAgent;
let source: UntrustedNode;
let target: UntrustedNode;
let stranger: UntrustedNode;

const put = (path: string, body: object = {}) => server.request(path, { method: 'PUT', body: JSON.stringify(body) });
const call = (node: UntrustedNode, name: string, request: object, kind = 'unary') =>
  node.send({ name, kind }, { ...node.proof, minIndex: 0, ...request });
const read = (node: UntrustedNode, allocId: string, predecessorId: string) =>
  call(node, 'Disk.Read', { allocId, predecessorId }, 'stream');

function report(node: UntrustedNode, id: string, clientStatus: string, states: readonly string[]) {
  const times = { restarts: 0, lastRestartMs: 0, startedAtMs: 1, finishedAtMs: 0 };
  const tasks = states.map((state, i) => [`t${i}`, { state, failed: false, events: [], ...times }] as const);
  const reports = [{ id, clientStatus, clientDescription: '', taskStates: Object.fromEntries(tasks) }];
  return call(node, 'Node.UpdateAlloc', { reports });
}

/** Registers a version of a job that runs on one node. @returns the id of its allocation */
async function place(ID: string, node: UntrustedNode, EphemeralDisk: object): Promise<string> {
  const Tasks = ['t0', 't1'].map((Name) => ({
    Name,
    Driver: 'raw_exec',
    Config: { command: 'true' },
    Resources: { CPU: 10, MemoryMB: 10 },
  }));
  const Constraints = [{ LTarget: '${node.unique.id}', Operand: '=', RTarget: node.id }];
  const TaskGroups = [{ Name: 'g', Tasks, EphemeralDisk, Update: { MaxParallel: 0 } }];
  expect((await put('/v1/jobs', { Job: { ID, Constraints, TaskGroups } })).text).toContain('EvalID');
  return eventually(async () => {
    const all = (await server.request(`/v1/job/${ID}/allocations`)).json() as { ID: string; NodeID: string }[];
    const found = all.find(({ NodeID }) => NodeID === node.id);
    if (found === undefined) throw new Error(`${ID} is not placed`);
    return found.ID;
  });
}

async function move(job: string, disk: object): Promise<readonly [string, string]> {
  const old = await place(job, source, disk);
  await report(source, old, 'running', ['running', 'running']);
  return [old, await place(job, target, disk)];
}

beforeAll(async () => {
  server = await startServerAgent({ settings: { server: { heartbeatGraceMs: 3_600_000 } } });
  const address = await fetchRpcAddress(server);
  [source, target, stranger] = [new UntrustedNode(address), new UntrustedNode(address), new UntrustedNode(address)];
  await Promise.all([source, target, stranger].map((node) => node.register()));
  const send = defineRpcStream<object>('Disk.Send', { callers: ['server'], items: 'bytes' });
  await source.serve([
    rpcStreamEndpoint(send, async function* (order) {
      yield Buffer.from(JSON.stringify(order));
    }),
  ]);
});
afterAll(async () => {
  await Promise.all([source.stop(), target.stop(), stranger.stop()]);
  await server.stop();
});

test('a disk can be read once all tasks of the predecessor are dead, and is needed until the successor has started', async () => {
  const [old, fresh] = await move('early', { Migrate: true });
  await report(source, old, 'failed', ['dead', 'running']);
  await expect(read(target, fresh, old)).rejects.toMatchObject({ code: 'HANDOVER_TOO_EARLY' });
  const predecessors = (maxWaitMs: number) => call(target, 'Alloc.GetPredecessors', { allocId: fresh, maxWaitMs });
  expect(await predecessors(0)).toMatchObject({ predecessors: [{ id: old, isRunning: true, wasSetUp: true }] });
  const waiting = predecessors(60_000);
  await report(source, old, 'failed', ['dead', 'dead']);
  expect(await waiting).toMatchObject({ predecessors: [{ id: old, isRunning: false }] });
  const order = JSON.parse(String(await eventually(() => read(target, fresh, old)))) as unknown;
  expect(order).toEqual({ nodeId: source.id, allocId: old, tasks: ['t0', 't1'], wasSetUp: true });

  expect(await call(source, 'Disk.GetDemands', { ids: [old] })).toEqual({ demands: { [old]: 'fetch' } });
  expect(await call(stranger, 'Disk.GetDemands', { ids: [old] })).toEqual({ demands: {} });
  await report(target, fresh, 'running', ['running', 'running']);
  expect(await call(source, 'Disk.GetDemands', { ids: [old] })).toEqual({ demands: {} });
});

test('only the node of a live successor with migrate may read a disk', async () => {
  const [old, fresh] = await move('bank', { Migrate: true });
  const [stickyOld, stickyFresh] = await move('sticky', { Sticky: true });
  for (const id of [old, stickyOld]) await report(source, id, 'complete', ['dead', 'dead']);
  const own = await place('thief', stranger, { Migrate: true });
  await eventually(() => read(target, fresh, old));

  const refusal = (message: string) => ({ code: 'HANDOVER_REFUSED', message: expect.stringContaining(message) });
  await expect(read(stranger, fresh, old)).rejects.toMatchObject(refusal('not on this node'));
  await expect(read(stranger, own, old)).rejects.toMatchObject(refusal('not a known predecessor'));
  await expect(read(target, fresh, stickyOld)).rejects.toMatchObject(refusal('not a known predecessor'));
  await expect(read(target, stickyFresh, stickyOld)).rejects.toMatchObject(refusal('does not migrate'));
  const forged = { nodeId: target.id, allocId: fresh, predecessorId: old };
  await expect(call(stranger, 'Disk.Read', forged, 'stream')).rejects.toMatchObject({ code: 'NODE_SECRET_MISMATCH' });
  await report(target, fresh, 'complete', ['dead', 'dead']);
  await expect(read(target, fresh, old)).rejects.toMatchObject(refusal('is terminal'));
});
