import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CallerWatch, compileAcl, MANAGEMENT_ACL, parsePolicy, type TokenResolver } from '@steppe/acl';
import { ANONYMOUS_TOKEN, callerOfToken } from '@steppe/acl/internal';
import { defaultAgentConfig } from '@steppe/config';
import { JOB_WIRE, type Node } from '@steppe/domain';
import { ALLOCATION_WIRE, EVALUATION_WIRE } from '@steppe/domain/internal';
import { routesOf, TableErrorMapper } from '@steppe/http';
import { AclGate, ApiDispatcher, RequestPipeline, RouteTable } from '@steppe/http/internal';
import { StateReads } from '@steppe/region/internal';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import {
  BUILT_IN_TABLES,
  EngineStateStore,
  EVALUATIONS,
  JOB_VERSIONS,
  JOBS,
  MemoryEngine,
  type Leadership,
  type StateImage,
} from '@steppe/state';
import { ALLOCATIONS, imageOf, imagePieces, jobKey, NODES } from '@steppe/state/internal';
import { MockServer, SeededRandom } from '@steppe/testing';
import { request as httpRequest } from 'node:http';
import { gunzipSync } from 'node:zlib';
import { ALLOCATIONS_API } from '../allocations/contract.js';
import { AllocationHandlers } from '../allocations/handlers.js';
import { EVALUATIONS_API } from '../evaluations/contract.js';
import { EvaluationHandlers } from '../evaluations/handlers.js';
import { COLLECTION_ROUTES } from '../jobs/collection-contract.js';
import { collectionHandlers } from '../jobs/collection-handlers.js';
import { STATUS_ROUTES } from '../jobs/status-contract.js';
import { statusHandlers } from '../jobs/status-handlers.js';
import { NODES_API } from '../nodes/contract.js';
import { NodeHandlers } from '../nodes/handlers.js';
import { EncodedLists } from './encoded-lists.js';
import { shownAs } from './listing.js';
import { LocalClusterView } from './local-cluster-view.js';

const clock = new SystemClock();
const unused = (): never => {
  throw new Error('not part of this test');
};

/** Rights by token. */
const RIGHTS = new Map([
  ['root', MANAGEMENT_ACL],
  ['red', aclOf('namespace "red" { policy = "read" } node { policy = "read" }')],
  ['both', aclOf('namespace "*" { policy = "read" }')],
]);
const resolver: TokenResolver = {
  resolve: (secret) => callerOfToken(ANONYMOUS_TOKEN, RIGHTS.get(secret?.reveal() ?? '') ?? aclOf('')),
};

function aclOf(rules: string) {
  return compileAcl([parsePolicy(rules)]);
}

const leadership: Leadership = {
  isLeader: true,
  leader: () => ({ id: 'a', rpcAddress: '127.0.0.1:4647' }),
  peers: () => [],
  term: 1,
  onDidChange: () => () => undefined,
};

let store: EngineStateStore;
let port: number;

/** The API with the routes of lists, none of which has been asked for yet. */
function newApi(): ApiDispatcher {
  const reads = new StateReads({ leadership, state: store, clock, random: new SeededRandom(1) });
  const others = { identity: unused as never, membership: unused as never, servers: unused as never };
  const parts = { state: store, reads, leadership, clock, ...others };
  const deps = { reads, state: store, jobs: unused as never, stops: unused as never, deletes: unused as never };
  const nodeDeps = {
    view: new LocalClusterView(parts),
    reads,
    availability: unused as never,
    operations: unused as never,
    introductions: unused as never,
    identities: unused as never,
  };
  const config = defaultAgentConfig();
  const table = new RouteTable([
    { routes: routesOf(COLLECTION_ROUTES, collectionHandlers({ ...deps, clock, health: unused as never })) },
    { routes: routesOf(STATUS_ROUTES, statusHandlers(deps)) },
    { routes: routesOf(ALLOCATIONS_API.routes(config), new AllocationHandlers(deps)) },
    { routes: routesOf(EVALUATIONS_API.routes(config), new EvaluationHandlers(deps)) },
    {
      routes: routesOf(
        NODES_API.routes(config),
        new NodeHandlers({ ...nodeDeps, config, evictions: undefined as never }),
      ),
    },
  ]);
  const here = { kind: 'here', agentId: 'a' } as const;
  const pipeline = new RequestPipeline(
    { roles: { server: true, client: false }, authoritativeRegion: '' },
    {
      table,
      gate: new AclGate(
        { enableDebug: false },
        { resolver, watch: new CallerWatch({}, { clock, resolver }), logger: silentLogger },
      ),
      targets: { resolve: () => here, resolveAllocation: () => here },
      relay: { forward: unused },
      errors: new TableErrorMapper(),
      audit: { begin: () => undefined },
      clock,
      logger: silentLogger,
    },
  );
  return new ApiDispatcher(
    { responseHeaders: {}, aclEnabled: true },
    { table, pipeline, clock, logger: silentLogger, metrics: noMetrics },
  );
}

beforeAll(async () => {
  const deps = { engine: new MemoryEngine(), clock, logger: silentLogger, metrics: noMetrics };
  store = new EngineStateStore({ tables: BUILT_IN_TABLES }, deps);
  await store.start();
  const used = newApi();
  const server = await MockServer.start((request, response) => {
    (request.headers['x-new'] === undefined ? used : newApi()).handle(request, response);
  });
  port = server.port;
});

afterAll(async () => {
  await store.stop();
});

interface Answer {
  readonly status: number | undefined;
  readonly headers: object;
  readonly body: Buffer;
}

function ask(path: string, headers: Readonly<Record<string, string>>): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const outgoing = httpRequest({ host: '127.0.0.1', port, path, headers, agent: false }, (reply) => {
      const pieces: Buffer[] = [];
      const { date: _, ...rest } = reply.headers;
      reply.on('data', (piece: Buffer) => pieces.push(piece));
      reply.once('end', () => resolve({ status: reply.statusCode, headers: rest, body: Buffer.concat(pieces) }));
    });
    outgoing.once('error', reject);
    outgoing.end();
  });
}

const node = (id: string, name: string): Node => ({
  id,
  name,
  datacenter: 'dc1',
  nodeClass: '',
  nodePool: 'default',
  httpAddress: '',
  tlsEnabled: false,
  attributes: { 'os.name': 'debian' },
  meta: {},
  drivers: {},
  resources: {
    cpuShares: 1,
    totalCores: 1,
    memoryMb: 1,
    diskMb: 1,
    networks: [],
    minDynamicPort: 1,
    maxDynamicPort: 2,
  },
  reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  status: 'ready',
  statusDescription: '',
  statusUpdatedAt: 0,
  schedulingEligibility: 'eligible',
  computedClass: '',
  events: [],
  createIndex: 0,
  modifyIndex: 0,
});

/** Writes a row, deletes one, or returns to an earlier state. */
async function change(random: SeededRandom, pick: Pick, images: StateImage[]): Promise<void> {
  const namespace = pick(['red', 'blue']);
  const id = pick(['a', 'ab', 'b']);
  const text = pick(['x', 'y']);
  const kind = pick(['job', 'job', 'allocation', 'evaluation', 'node', 'delete', 'replace']);
  if (kind === 'replace') {
    images.push(imageOf(store.index, imagePieces(store.snapshot())));
    await store.replace(pick(images));
    return;
  }
  await store.transact((tx) => {
    const version = (tx.get(JOBS, jobKey({ namespace, id }))?.version ?? -1) + 1;
    if (kind === 'job') {
      tx.put(JOB_VERSIONS, { ...JOB_WIRE.empty, namespace, id, name: id, version, meta: { text } });
      tx.put(JOBS, { namespace, id, version, status: text });
    } else if (kind === 'allocation') {
      const row = { ...ALLOCATION_WIRE.empty, id: random.uuid(), namespace, jobId: id, jobModifyIndex: 1 };
      tx.put(ALLOCATIONS, { ...row, nodeId: id, desiredStatus: 'run', clientStatus: text });
    } else if (kind === 'evaluation') {
      tx.put(EVALUATIONS, { ...EVALUATION_WIRE.empty, id: random.uuid(), namespace, jobId: id, status: text });
    } else if (kind === 'node') tx.put(NODES, node(id, text));
    else tx.delete(JOBS, jobKey({ namespace, id }));
  });
}

type Pick = <T>(from: readonly T[]) => T;

test('lists that were encoded before are the same as new ones, for every caller and after every change', async () => {
  const random = new SeededRandom(7);
  const pick: Pick = (from) => from[Math.floor(random.next() * from.length)] as (typeof from)[number];
  const images: StateImage[] = [];
  const statuses = new Set<number | undefined>();
  for (let step = 0; step < 40; step += 1) {
    await change(random, pick, images);
    for (let n = 0; n < 10; n += 1) {
      const query = [
        pick(['', 'namespace=red', 'namespace=blue', 'namespace=*', 'namespace=*']),
        pick(['', '', 'prefix=a', 'per_page=1', 'per_page=2&reverse=true', 'per_page=1&next_token=red/b']),
        pick(['', '', 'filter=ID+%3D%3D+a', 'filter=Status+%3D%3D+x', 'filter=Nonsense+%3D%3D+a', 'filter=(']),
        pick(['', '', 'pretty', 'meta=true', 'os=true', 'resources=true', 'task_states=false', 'job=a']),
      ];
      const path = pick(['jobs', 'jobs', 'jobs/statuses', 'allocations', 'evaluations', 'nodes']);
      const headers = {
        'x-nomad-token': pick(['root', 'red', 'both', 'none']),
        'accept-encoding': pick(['identity', 'gzip', 'deflate']),
      };
      const url = `/v1/${path}?${query.filter((part) => part !== '').join('&')}`;
      const known = await ask(url, headers);
      expect([url, headers, known]).toEqual([url, headers, await ask(url, { ...headers, 'x-new': 'yes' })]);
      statuses.add(known.status);
    }
  }
  expect(statuses).toEqual(new Set([200, 400, 403]));
});

test('callers that get the same list get the same bytes, compressed or not', async () => {
  await store.transact((tx) => tx.put(NODES, node('gz', 'gz')));
  const headers = { 'x-nomad-token': 'root' };
  const plain = await ask('/v1/nodes', headers);
  const compressed = await ask('/v1/nodes', { ...headers, 'accept-encoding': 'gzip' });
  expect(gunzipSync(compressed.body)).toEqual(plain.body);
  expect(JSON.parse(plain.body.toString())).toContainEqual(expect.objectContaining({ ID: 'gz' }));
});

test('a list is read once for each version, and forgotten when others need its memory', async () => {
  const lists = new EncodedLists({ maxBytes: 5_300 });
  let reads = 0;
  const read = async (query: string, version: number, length = 10): Promise<string> => {
    const list = { query: [query], version, pretty: false };
    const { body } = await lists.encoded(list, () =>
      shownAs({ rows: ['x'.repeat(length), (reads += 1)] }, (row) => row),
    );
    return Buffer.from(body as Uint8Array).toString();
  };
  const pipeline = (counts: readonly number[]) => counts.map((count) => `["xxxxxxxxxx",${count}]`);
  const together = await Promise.all([read('a', 1), read('a', 1), read('b', 1)]);
  expect([...together, await read('a', 2), await read('b', 1)]).toEqual(pipeline([1, 1, 2, 3, 2]));
  await read('c', 1, 3_000);
  expect([await read('b', 1), await read('a', 2)]).toEqual(pipeline([2, 5]));
  await read('d', 1, 6_000);
  expect(await read('d', 1, 6_000)).toContain(',7]');
});
