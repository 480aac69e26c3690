import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { BUILT_IN_TABLES } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { startRpcFixture, type RpcFixture } from './rpc-fixture.js';
import { REFUSED_SAMPLES, rpcSamples } from './rpc-samples.js';

// These tests run over the method table of a server, so they cover each new method.

let fixture: RpcFixture;
beforeAll(async () => {
  fixture = await startRpcFixture();
});
afterAll(() => fixture.stop());

/** Fields of rows that only servers set. They are added to every object of a request. */
const SERVER_FIELDS = {
  namespace: 'other',
  jobId: 'bank',
  taskGroup: 'other',
  desiredStatus: 'stop',
  deploymentStatus: { canary: true },
  jobModifyIndex: 1,
  createIndex: 1,
  schedulingEligibility: 'eligible',
  drain: { deadlineMs: -1 },
  lastDrain: {},
  statusDescription: 'forged',
  isDeleted: true,
};

/** Copies of a value in which one part is missing, has another type, is extreme or names the victim. */
function* mutations(value: unknown, key = ''): Generator {
  yield undefined;
  if (typeof value === 'string') {
    yield* [7, '\0?'];
    if (/^(id|ids|nodeId|allocId)$/.test(key)) yield* [fixture.victim.id, fixture.victimAllocId];
  } else if (typeof value === 'number') {
    // Valid indexes in the future make a server wait.
    yield* key === 'minIndex' ? ['1', -1] : ['1', -1.5, 1e15, 1e300];
  } else if (Array.isArray(value)) {
    yield {};
    for (const item of value.length === 0 ? [null] : mutations(value[0], key)) yield [item];
  } else if (typeof value === 'object' && value !== null) {
    yield* [null, { ...SERVER_FIELDS, ...value }];
    for (const [name, part] of Object.entries(value)) {
      for (const changed of mutations(part, name)) yield { ...value, [name]: changed };
    }
  } else yield 'text';
}

/** Everything in the state that the node must not change. */
function protectedState(): unknown {
  const { state, node, victim, allocId, victimAllocId } = fixture;
  const snapshot = state.snapshot();
  const { schedulingEligibility, drain, lastDrain, statusDescription, createIndex } =
    snapshot.get(NODES, node.id) ?? {};
  const own = {
    clientStatus: 0,
    clientDescription: 0,
    taskStates: 0,
    networkStatus: 0,
    modifyIndex: 0,
    modifyTimeMs: 0,
  };
  const allocation = snapshot.get(ALLOCATIONS, allocId);
  return {
    node: { schedulingEligibility, drain, lastDrain, statusDescription, createIndex },
    allocation: { ...allocation, ...own, deploymentStatus: allocation?.deploymentStatus?.canary === true },
    victim: [snapshot.get(NODES, victim.id), snapshot.get(ALLOCATIONS, victimAllocId)],
    rest: BUILT_IN_TABLES.filter(({ name }) => /^(acl|variable|namespace)/.test(name)).map((table) =>
      snapshot.tableIndex(table),
    ),
  };
}

async function brokenReaders(): Promise<readonly string[]> {
  const { server, node, allocId } = fixture;
  const paths = ['/v1/nodes?resources=true', `/v1/node/${node.id}`, '/v1/allocations', `/v1/allocation/${allocId}`];
  const replies = await Promise.all(
    [...paths, '/v1/services', '/v1/service/own'].map((path) => server.request(path, { token: 'root' })),
  );
  return replies.filter(({ status }) => status !== 200).map(({ text }) => text);
}

test('a client can call no other method', async () => {
  const { node, methods, clientMethods } = fixture;
  const others = methods.filter((method) => !clientMethods.includes(method));
  expect(others.map(({ name }) => name)).toContain('Plan.Submit');
  for (const method of others)
    await expect(node.send(method, {})).rejects.toMatchObject({ code: 'RPC_METHOD_NOT_ALLOWED' });
});

test('no request changes or reveals what is not the node’s own, fails without a reason, or breaks a reader', async () => {
  const { state, node, clientMethods } = fixture;
  const requests = await rpcSamples(fixture);
  const before = protectedState();
  for (const method of clientMethods) {
    const valid = node.send(method, requests[method.name]);
    const code = REFUSED_SAMPLES[method.name];
    await (code === undefined ? valid : expect(valid).rejects.toMatchObject({ code }));
    for (const request of mutations(requests[method.name])) {
      const index = state.index;
      const reply = await node.send(method, request ?? null).catch((error: unknown) => error);
      const context = `${method.name} ${JSON.stringify(request)}`;
      expect({
        context,
        crashed: isSteppeError(reply, 'RPC_REMOTE_FAILED'),
        leaked: !(reply instanceof Error) && /bank/.test(JSON.stringify(reply)),
        broken: state.index === index ? [] : await brokenReaders(),
        state: protectedState(),
      }).toEqual({ context, crashed: false, leaked: false, broken: [], state: before });
    }
  }
});

test.each([
  ['a row that servers could no longer write', { meta: { a: 'x'.repeat(300_000), b: 'x'.repeat(300_000) } }, 'larger'],
  ['a pool with an invalid name', { nodePool: 'a/b' }, 'node.nodePool'],
  [
    'port ranges that stall schedulers',
    { reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '1-65535,'.repeat(100) } },
    'ports are reserved',
  ],
])('a registration with %s is refused', async (_, changes, reason) => {
  const { node } = fixture;
  const request = { node: { ...node.registration, ...changes }, secretId: node.proof.secretId };
  await expect(node.send({ name: 'Node.Register', kind: 'unary' }, request)).rejects.toThrow(reason);
});
