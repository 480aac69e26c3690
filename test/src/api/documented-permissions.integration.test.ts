import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MANAGEMENT_ACL, type Acl } from '@steppe/acl';
import { ANONYMOUS_TOKEN, callerOfToken } from '@steppe/acl/internal';
import { DefaultTokenResolver, TokenResolver } from '@steppe/acl/di';
import type { AnyHttpRoute } from '@steppe/agent';
import { permissionsOf } from '@steppe/http/internal';
import { provide } from '@steppe/runtime/di';
import { closedPort, eventually } from '@steppe/testing';
import { ContainerModule } from 'inversify';
import { randomUUID } from 'node:crypto';
import { realTasksModule } from '../kit/real-tasks.js';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { runJob, shellTask } from './running-job.js';
import { sampleJob } from './scheduling-agent.js';

/** The names of checks without a capability, where they do not follow from the name of the method. */
const CHECK_NAMES: Readonly<Record<string, string>> = {
  isManagement: 'Mgmt',
  allowNamespace: 'Ns',
  allowServiceRead: 'Svc',
};
/** These only ask whether the check of some object can succeed. */
const SHORTCUTS = new Set(['allowNodePoolSearch', 'allowVariableSearch']);

/** The capabilities, or else the check, that a call of an `Acl` asks for. */
function askedBy(method: string, args: readonly unknown[]): readonly string[] {
  if (SHORTCUTS.has(method)) return [];
  if (!method.includes('Operation')) return [CHECK_NAMES[method] ?? method.replace('allow', '')];
  return [method === 'allowVariableOperation' ? args[2] : args.at(-1)].flat().map(String);
}

/** The same names, read from the text that the manual and the OpenAPI document show. */
const documentedFor = (route: AnyHttpRoute): readonly string[] =>
  permissionsOf(route)?.match(
    /\b(?:[a-z]+(?:-[a-z]+)+|(?:read|write|list|delete|destroy)(?=\))|Mgmt|Ns|Svc|[A-Z][a-z]+(?:Read|Write|List|Debug))\b/g,
  ) ?? [];

/** Allows everything except `denied`, and records what it is asked. */
const recordingAcl = (asked: Set<string>, denied: string): Acl =>
  new Proxy(MANAGEMENT_ACL, {
    get: (acl, name): unknown => {
      if (typeof name !== 'string' || !/^(allow|isManagement)/.test(name)) return Reflect.get(acl, name);
      return (...args: readonly unknown[]): boolean => {
        const names = askedBy(name, args);
        for (const each of names) asked.add(each);
        return names.join() !== denied;
      };
    },
  });

const aclBySecret = new Map<string | undefined, Acl>();
const resolverModule = new ContainerModule(({ rebind }) => {
  provide(
    rebind(TokenResolver),
    { resolver: DefaultTokenResolver },
    ({ resolver }): TokenResolver => ({
      resolve: (secret) => {
        const acl = aclBySecret.get(secret?.reveal());
        return acl === undefined ? resolver.resolve(secret) : callerOfToken(ANONYMOUS_TOKEN, acl);
      },
    }),
  );
});

let agent: TestAgent;
/** The ID of an existing object, by a part of the paths that take it. */
let ids: Readonly<Record<string, string>>;
beforeAll(async () => {
  agent = await startDevAgent({ modules: [realTasksModule, resolverModule], tokens: {} });
  const read = async (path: string) => (await agent.request(path, { token: 'root' })).json();
  const group = {
    Services: [{ Name: 'shop', Provider: 'nomad' }],
    Update: { HealthCheck: 'manual' },
    Scaling: { Min: 0, Max: 2 },
  };
  const { ID } = await runJob(agent, 'shop', [shellTask('main', 'exec sleep 600')], group);
  const { DeploymentID, EvalID, NodeID } = await read(`/v1/allocation/${ID}`);
  const [policy] = (await read('/v1/scaling/policies')) as readonly { readonly ID: string }[];
  ids = {
    '/deployment/': DeploymentID,
    '/evaluation/': EvalID,
    '/allocation/': ID,
    '/fs/': ID,
    '/log-changes/': ID,
    '/node/:id/allocation': NodeID,
    '/node/pool/': 'default',
    '/scaling/': policy?.ID ?? '',
  };
  // Otherwise the replacement of a stopped allocation would be starting while the agent stops.
  await agent.request(`/v1/node/${String(NodeID)}/eligibility`, {
    token: 'root',
    method: 'PUT',
    body: '{"Eligibility":"ineligible"}',
  });
  await agent.request('/v1/var/shop', { token: 'root', method: 'PUT', body: '{"Items":{"a":"b"}}' });
  await eventually(async () => expect(await read('/v1/services')).toHaveLength(1));
});
afterAll(() => agent.stop());

interface Variant {
  readonly id?: string;
  readonly query?: string;
  readonly body?: object;
  /** A capability to deny, so that its alternatives are asked for. */
  readonly denied?: string;
}

const unusedAddress = await closedPort();

/** Requests that together reach every check of a route. */
function variantsFor(name: string): readonly Variant[] {
  const disk = { Type: 'csi', Source: 'disk', AccessMode: 'single-node-writer', AttachmentMode: 'file-system' };
  const CSIPluginConfig = { ID: 'disks', Type: 'node' };
  const Volumes = { data: { Type: 'host', Source: 'data', ReadOnly: true }, disk };
  const TaskGroups = [{ Name: 'main', Volumes, Tasks: [{ ...shellTask('main', 'true'), CSIPluginConfig }] }];
  const job = { id: 'other', body: { Job: sampleJob('other', { TaskGroups }) }, denied: 'mount-readwrite' };
  const search = (Context: string): Variant => ({
    body: { Prefix: '', Text: 'shop', Context },
    denied: 'list-scaling-policies',
  });
  const special: readonly (readonly [RegExp, ...Variant[]])[] = [
    [/^PUT .*(\/jobs|\/job\/:id\+|\/plan|\/validate\/job)$/, job],
    [/^PUT \/v1\/deployment/, { body: { DeploymentID: ids['/deployment/'], HealthyAllocationIDs: [randomUUID()] } }],
    [/\/restart$/, { body: { TaskName: 'none' } }],
    [/^DELETE \/v1\/job/, { id: 'none' }],
    [/^(PUT|DELETE) \/v1\/var\//, { query: 'cas=1', body: { Items: { a: 'c' } } }],
    [/\/search/, search('all'), search('host_volumes'), search('volumes'), search('plugins')],
    [/\/volumes$/, { query: 'type=csi' }, { query: 'type=host' }],
    [/\/join-tokens/, { body: { Role: 'client' } }, { body: { Role: 'server' } }],
    [
      /\/event\/stream/,
      { query: 'topic=Job&topic=HostVolume&topic=CSIVolume&topic=CSIPlugin&topic=Node&topic=NodePool' },
    ],
    [/\/fs\/|\/exec$|\/action$/, { query: `path=none&task=main&type=stdout&command=["true"]&allocID=${ids['/fs/']}` }],
    [/\/monitor\/export/, { query: 'on_disk=true' }],
    [/\/agent\/servers/, { query: `address=${unusedAddress}` }],
    [/\/raft\//, { query: `id=${randomUUID()}` }],
  ];
  const [, ...variants] = special.find(([pattern]) => pattern.test(name)) ?? [];
  return variants.length > 0 ? variants : [{}, { query: 'namespace=*' }];
}

async function recordChecks(method: string, path: string): Promise<ReadonlySet<string>> {
  const asked = new Set<string>();
  const existing = Object.entries(ids).find(([part]) => path.includes(part))?.[1] ?? 'shop';
  for (const { id = existing, query = '', body = {}, denied = 'nothing' } of variantsFor(`${method} ${path}`)) {
    const secret = randomUUID();
    aclBySecret.set(secret, recordingAcl(asked, denied));
    const response = await fetch(`${agent.url}${path.replaceAll(/:\w+\+?|\*$/g, id)}?${query}`, {
      method,
      headers: { 'X-Nomad-Token': secret },
      body: method === 'GET' ? null : JSON.stringify(body),
    });
    if (response.status === 500) expect(await response.text()).not.toContain('the handler of');
    // Streams do not end.
    else await response.body?.cancel();
  }
  return asked;
}

/** Writes that may store a job ask for Mgmt, which overrides `RejectJobRegistration`. The manual says so above its table. */
const REGISTRATION_OVERRIDE =
  /^PUT \/v1\/(jobs|steppe\/app\/:name\/(releases|start)|job\/:id\+(\/(revert|periodic|dispatch).*)?|deployment\/.*): Mgmt$/;

/** These need a filter, a variable's event, a stored job with volumes, a plugin, a failed placement, a node with allocations, or a directory of a node, which other tests set up. */
const UNREACHED = [
  'GET /v1/event/stream: list',
  'GET /v1/jobs: read-job',
  'GET /v1/plugin/csi/:id+: read-job',
  'GET /v1/volumes: read-job',
  'PUT /v1/job/:id+/plan: read-job',
  'PUT /v1/node/:id/evict: read-job list',
  ...['GET ', 'GET /archive', 'PUT /archive', 'DELETE /archive', 'PUT /hold', 'DELETE /hold'].map(
    (route) => `${route.replace(' ', ' /v1/client/volume/:name')}: Mgmt`,
  ),
  ...[
    'steppe/app/:name/releases',
    'steppe/app/:name/start',
    'deployment/fail/:id',
    'deployment/allocation-health/:id',
    ...['revert', 'scale', 'stable', 'periodic/force', 'dispatch', 'dispatch/payload'].map(
      (name) => `job/:id+/${name}`,
    ),
  ].map((path) => `PUT /v1/${path}: mount-readwrite mount-readonly csi-mount-volume PluginRead csi-register-plugin`),
];

test('every route asks for the permissions that it documents, and for no others', async () => {
  const requests = agent.agent.routes
    .filter(({ acl }) => acl !== undefined)
    .map((route) => ({ route, method: route.methods === 'any' ? 'GET' : (route.methods[0] ?? 'GET') }))
    // Writes may end the objects that reads need.
    .toSorted((a, b) => Number(b.method === 'GET') - Number(a.method === 'GET'));
  const undocumented: string[] = [];
  const unreached: string[] = [];
  for (const { route, method } of requests) {
    const asked = [...(await recordChecks(method, route.path))];
    const documented = documentedFor(route);
    const report = (to: string[], names: readonly string[]): void => {
      if (names.length > 0) to.push(`${method} ${route.path}: ${names.join(' ')}`);
    };
    report(
      undocumented,
      asked.filter((name) => !documented.includes(name)),
    );
    report(
      unreached,
      documented.filter((name) => !asked.includes(name)),
    );
  }
  expect(requests.length).toBeGreaterThan(150);
  expect(undocumented.filter((line) => !REGISTRATION_OVERRIDE.test(line))).toEqual([]);
  expect(unreached.toSorted()).toEqual(UNREACHED.toSorted());
});
