import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Reloadable } from '@steppe/agent/di';
import type { RpcEndpoint } from '@steppe/rpc';
import { RpcContribution } from '@steppe/rpc/di';
import { ALLOCATIONS, BUILT_IN_TABLES, NODES } from '@steppe/state';
import { StateStore } from '@steppe/state/di';
import { eventually } from '@steppe/testing';
import { isSteppeError } from '@steppe/values';
import { ContainerModule } from 'inversify';
import { secretOf, startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { fetchRpcAddress, UntrustedNode } from './untrusted-node.js';

// These tests run over the method table of a server, so they cover each new method.

type Method = RpcEndpoint['method'];
const methods = new Map<string, Method>();
const clientMethods = (): readonly Method[] =>
  [...methods.values()].filter(({ callers }) => callers.includes('client'));

let server: TestAgent;
let state: StateStore;
let node: UntrustedNode;
let victim: UntrustedNode;
/** Drains itself, so that `node` can show that no other request changes a drain. */
let drained: UntrustedNode;
let allocId: string;
let victimAllocId: string;

const call = (path: string, body?: object) =>
  server.request(path, { token: 'root', ...(body && { method: 'PUT', body: JSON.stringify(body) }) });

async function place(ID: string, { id }: UntrustedNode): Promise<string> {
  const Tasks = [{ Name: 't', Driver: 'raw_exec', Config: { command: 'true' } }];
  const group = { Name: 'g', Tasks, Services: [{ Name: ID, Provider: 'nomad' }], Update: { MaxParallel: 0 } };
  const Constraints = [{ LTarget: '${node.unique.id}', Operand: '=', RTarget: id }];
  expect((await call('/v1/jobs', { Job: { ID, Constraints, TaskGroups: [group] } })).text).toContain('EvalID');
  return eventually(async () => {
    const [allocation] = state.snapshot().find(ALLOCATIONS, 'node', id);
    if (allocation === undefined) throw new Error(`${ID} is not placed`);
    return allocation.id;
  });
}

beforeAll(async () => {
  const spy = new ContainerModule(({ bind }) => {
    bind(Reloadable).toResolvedValue(
      (store: StateStore, contributions: RpcContribution[]) => {
        state = store;
        for (const { method } of contributions.flatMap(({ endpoints }) => endpoints)) methods.set(method.name, method);
        return { name: 'spy', reload: async () => undefined };
      },
      [StateStore, { serviceIdentifier: RpcContribution, isMultiple: true }],
    );
  });
  const settings = { server: { heartbeatGraceMs: 3_600_000 } };
  server = await startServerAgent({ modules: [spy], settings, tokens: { reader: 'node { policy = "read" }' } });
  const address = await fetchRpcAddress(server);
  [node, victim] = [new UntrustedNode(address), new UntrustedNode(address)];
  drained = new UntrustedNode(address);
  await Promise.all([node.register(), victim.register(), drained.register()]);
  [allocId, victimAllocId] = await Promise.all([place('own', node), place('bank', victim)]);
  await eventually(async () => expect((await call('/.well-known/jwks.json')).text).toContain('kid'));
  await call(`/v1/node/${node.id}/eligibility`, { NodeID: node.id, Eligibility: 'ineligible' });
});
afterAll(async () => {
  await Promise.all([node.stop(), victim.stop(), drained.stop()]);
  await server.stop();
});

/** A valid request with every optional field, for each method that clients may call. */
async function samples(): Promise<Readonly<Record<string, unknown>>> {
  const { proof, registration } = node;
  const details = { kill_timeout: '5s', exit_code: '0' };
  const events = [{ type: 'Killing', timeMs: 1, message: '', displayMessage: '', details }];
  const task = {
    state: 'running',
    failed: false,
    restarts: 0,
    lastRestartMs: 0,
    startedAtMs: 1,
    finishedAtMs: 0,
    events,
  };
  const consul = { meta: { a: 'b' }, status: '' };
  const report = {
    id: allocId,
    clientStatus: 'running',
    clientDescription: '',
    taskStates: { t: task },
    networkStatus: {
      interfaceName: '',
      address: '',
      addressIpv6: '',
      dns: { servers: [], searches: [], options: [''] },
    },
    health: { isHealthy: true, atMs: 1, deploymentId: '' },
    services: [{ id: `_nomad-task-${allocId}-own`, serviceName: 'own', tags: ['a'], address: 'a', port: 1, consul }],
  };
  const signing = { ...proof, allocId, names: [{ task: 't', identity: 'default' }], minIndex: 0 };
  const { identities } = (await node.send({ name: 'Alloc.SignIdentities', kind: 'unary' }, signing)) as {
    identities: { token: string }[];
  };
  const secretId = secretOf('reader');
  return {
    'Status.Ping': null,
    'Node.Register': { node: registration, secretId: proof.secretId },
    'Node.UpdateStatus': { ...proof, status: 'ready' },
    'Node.GetClientAllocs': { ...proof, minIndex: 0, maxWaitMs: 0, count: 0 },
    'Node.WatchAllocs': { ...proof, minIndex: 0, maxWaitMs: 0, count: 0 },
    'Alloc.GetAllocs': { ...proof, ids: [allocId], minIndex: 0 },
    'Alloc.SignIdentities': signing,
    'Alloc.Read': { ...proof, allocId, minIndex: 0 },
    'Alloc.GetPredecessors': { ...proof, allocId, minIndex: 0, maxWaitMs: 0 },
    'CSI.Claim': { ...proof, allocId, volume: 'data' },
    'Alloc.AcquireRestartSlot': { ...proof, allocId },
    'Alloc.RenewRestartSlot': { ...proof, allocId },
    'Alloc.ReleaseRestartSlot': { ...proof, allocId },
    'Disk.GetDemands': { ...proof, ids: [allocId] },
    'Disk.Read': { ...proof, allocId, predecessorId: victimAllocId, minIndex: 0 },
    'Upload.Read': { ...proof, allocId, digest: `sha256:${'0'.repeat(64)}`, minIndex: 0 },
    'Node.UpdateAlloc': { ...proof, reports: [report] },
    'Node.GetServices': { ...proof, read: 'changes', namespace: 'default', service: '', minIndex: 0, epoch: '' },
    'Node.GetVolumes': { ...proof, minIndex: 0, maxWaitMs: 0 },
    'Node.UpdateVolumes': {
      ...proof,
      reports: [{ id: 'v', step: 'create', problem: '', hostPath: '', capacityBytes: 1 }],
    },
    'Node.DrainSelf': { ...drained.proof, deadlineMs: 0, ignoreSystemJobs: false },
    'Node.GetDrain': proof,
    'Node.Rejoin': proof,
    'Node.ReportUsage': {
      ...proof,
      host: { cpuMhz: 1, memoryBytes: 1 },
      allocations: [{ id: allocId, cpuMhz: 1, memoryBytes: 1 }],
    },
    'Node.RenewCertificate': { ...proof, request: '' },
    'ACL.WhoAmI': { secretId },
    'ACL.Workload': { secretId: identities[0]?.token },
    'ACL.GetPolicies': { secretId, names: ['reader'] },
    'ACL.GetRolesByID': { secretId, ids: [] },
    'Agent.Api': { id: 'a', method: 'GET', url: '/v1/nodes', authToken: null, headers: { accept: '' }, hops: 1 },
  };
}

/** Valid requests that this server cannot grant. */
const REFUSED_SAMPLES: Readonly<Record<string, string>> = {
  'Disk.Read': 'HANDOVER_REFUSED',
  'Upload.Read': 'UPLOAD_NOT_FOUND',
  'Node.RenewCertificate': 'ISSUER_MISSING',
};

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
    if (/^(id|ids|nodeId|allocId)$/.test(key)) yield* [victim.id, victimAllocId];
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
  const paths = ['/v1/nodes?resources=true', `/v1/node/${node.id}`, '/v1/allocations', `/v1/allocation/${allocId}`];
  const replies = await Promise.all([...paths, '/v1/services', '/v1/service/own'].map((path) => call(path)));
  return replies.filter(({ status }) => status !== 200).map(({ text }) => text);
}

test('every method that clients may call has a schema, and a sample in this file', async () => {
  const names = (some: readonly Method[]) => some.map(({ name }) => name).toSorted();
  expect(names(clientMethods().filter(({ schema }) => schema === undefined))).toEqual([]);
  expect(names(clientMethods())).toEqual(Object.keys(await samples()).toSorted());
});

test('a client can call no other method', async () => {
  const others = [...methods.values()].filter((method) => !clientMethods().includes(method));
  expect(others.map(({ name }) => name)).toContain('Plan.Submit');
  for (const method of others)
    await expect(node.send(method, {})).rejects.toMatchObject({ code: 'RPC_METHOD_NOT_ALLOWED' });
});

test('a schema drops unknown fields and keeps all known ones', async () => {
  const requests = await samples();
  for (const { name, schema } of clientMethods()) {
    const request = requests[name];
    const result = await schema?.['~standard'].validate(request && { ...request, unknownField: 1 });
    expect({ name, ...result }).toMatchObject({ name, value: request });
    expect(result).not.toHaveProperty('value.unknownField');
  }
});

test('no request changes or reveals what is not the node’s own, fails without a reason, or breaks a reader', async () => {
  const requests = await samples();
  const before = protectedState();
  for (const method of clientMethods()) {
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
  const request = { node: { ...node.registration, ...changes }, secretId: node.proof.secretId };
  await expect(node.send({ name: 'Node.Register', kind: 'unary' }, request)).rejects.toThrow(reason);
});
