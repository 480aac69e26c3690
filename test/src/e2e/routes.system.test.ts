import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { closedPort, jobSpec } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';
import { startBuiltAgent } from '../kit/cluster.js';
import { startDevAgent } from '../kit/test-agent.js';

let agent: BuiltAgent;
beforeAll(async () => {
  agent = await startBuiltAgent();
});
afterAll(() => agent.stop());

interface Row {
  readonly method?: string;
  readonly path: string;
  readonly body?: string;
  readonly status?: number;
  readonly type?: string;
  /** Expected content of the body; a string must be part of it. */
  readonly shows: string | RegExp | object;
  /** Whether the response is a live stream, of which only the start is read. */
  readonly live?: boolean;
}

const HISTORY = { Times: expect.any(Array), CPU: { Used: expect.any(Array) } };
const JSON_TYPE = 'application/json';
const BINARY = 'application/octet-stream';
const TEXT = 'text/plain; charset=utf-8';
/** The first byte of a gzip file. */
const GZIP = '\u001f';

const JOB = jobSpec('noop', { job: { Type: 'batch' }, group: { Name: 'all' }, task: { Config: { command: 'true' } } });

const closed = await closedPort();
const rows: readonly Row[] = [
  { path: '/v1/agent/health', type: JSON_TYPE, shows: { server: { ok: true }, client: { ok: true } } },
  { path: '/v1/agent/health?type=server', type: JSON_TYPE, shows: { server: { ok: true, message: 'ok' } } },
  { path: '/v1/agent/diagnostics', type: JSON_TYPE, shows: { Disks: [], Time: expect.any(String) } },
  { path: '/v1/agent/gossip', type: JSON_TYPE, shows: { Members: [{ Status: 'alive', Suspicions: [] }] } },
  { path: '/v1/agent/members', type: JSON_TYPE, shows: { ServerRegion: 'global', Members: [{ Status: 'alive' }] } },
  {
    path: '/v1/agent/self',
    type: JSON_TYPE,
    shows: { config: { DevMode: true }, stats: { nomad: { leader: 'true' } } },
  },
  { path: '/v1/agent/servers', type: JSON_TYPE, shows: [expect.stringMatching(/:4647$/)] },
  {
    method: 'PUT',
    path: `/v1/agent/servers?address=${closed}`,
    status: 400,
    type: TEXT,
    shows: `Server at address ${closed} failed ping: dial tcp ${closed}: connect: connection refused`,
  },
  { method: 'PUT', path: `/v1/agent/join?address=${closed}`, type: JSON_TYPE, shows: { num_joined: 0 } },
  { method: 'PUT', path: '/v1/agent/force-leave?node=nobody', shows: '' },
  {
    path: '/v1/agent/host',
    type: JSON_TYPE,
    shows: { OS: expect.any(String), Network: expect.any(Array) },
  },
  { path: '/v1/agent/monitor?log_level=debug&plain=true', type: 'text/plain', shows: 'request complete', live: true },
  {
    path: '/v1/agent/monitor/export?on_disk=true',
    status: 400,
    type: TEXT,
    shows: /./,
  },
  {
    method: 'PUT',
    path: '/v1/operator/import',
    body: '{"Kind":"acl-policies","Objects":[{"Name":"read"}]}',
    type: JSON_TYPE,
    shows: [{ Key: 'read', Outcome: 'refused', Reason: 'ACLs are disabled on Steppe' }],
  },
  { path: '/v1/operator/import?kind=jobs', type: JSON_TYPE, shows: [] },
  { path: '/v1/operator/import?kind=nodes', status: 400, type: TEXT, shows: 'kind must be one of node-pools' },
  { path: '/v1/operator/import/held', type: JSON_TYPE, shows: [] },
  {
    method: 'PUT',
    path: '/v1/operator/import/release',
    body: '{"Jobs":[{"Namespace":"default","ID":"none"}]}',
    type: JSON_TYPE,
    shows: [{ ID: 'none', Outcome: 'refused', Reason: 'job not found' }],
  },
  { path: '/v1/agent/log-level', type: JSON_TYPE, shows: { Level: 'DEBUG', Loggers: [] } },
  {
    method: 'PUT',
    path: '/v1/agent/log-level',
    body: '{"Logger":"nomad.gossip","Level":"trace","TTL":"1s"}',
    type: JSON_TYPE,
    shows: { Loggers: [{ Logger: 'nomad.gossip', Level: 'TRACE' }] },
  },
  { path: '/v1/agent/pprof/cmdline', type: TEXT, shows: /main\.mjs/ },
  { path: '/v1/agent/pprof/profile?seconds=1', type: BINARY, shows: GZIP },
  { path: '/v1/agent/pprof/trace?seconds=1', type: BINARY, shows: /./ },
  { path: '/v1/agent/pprof/heap', type: BINARY, shows: GZIP },
  { path: '/v1/agent/pprof/goroutine?debug=1', type: TEXT, shows: /goroutine/ },
  { path: '/debug/pprof/goroutine?debug=1', type: TEXT, shows: /goroutine/ },
  { path: '/v1/agent/schedulers', type: JSON_TYPE, shows: { schedulers: expect.any(Array) } },
  { path: '/v1/agent/schedulers/config', type: JSON_TYPE, shows: { num_schedulers: expect.any(Number) } },
  {
    method: 'PUT',
    path: '/v1/agent/schedulers/config',
    body: '{"num_schedulers":1,"enabled_schedulers":["_core","batch"]}',
    type: JSON_TYPE,
    shows: { num_schedulers: 1, enabled_schedulers: ['_core', 'batch'] },
  },
  { path: '/v1/agent/console', shows: '[]' },
  { method: 'PUT', path: '/v1/agent/reload', shows: '' },
  { path: '/v1/agent/keyring/list', status: 500, type: TEXT, shows: '1/1 nodes reported failure' },
  { path: '/v1/status/leader', type: JSON_TYPE, shows: /^"127\.\d+\.\d+\.\d+:4647"$/ },
  { path: '/v1/status/peers', type: JSON_TYPE, shows: [expect.stringMatching(/:4647$/)] },
  { path: '/v1/regions', type: JSON_TYPE, shows: ['global'] },
  { path: '/v1/openapi.json', type: JSON_TYPE, shows: { openapi: '3.1.0', paths: expect.any(Object) } },
  { path: '/v1/metrics', type: JSON_TYPE, shows: { Gauges: expect.any(Array), Samples: expect.any(Array) } },
  { path: '/v1/nodes', type: JSON_TYPE, shows: [{ Status: 'ready', Datacenter: 'dc1' }] },
  { path: '/v1/node/none', status: 404, type: TEXT, shows: 'node not found' },
  {
    method: 'PUT',
    path: '/v1/node/none/eligibility',
    body: '{"Eligibility":"often"}',
    status: 400,
    type: TEXT,
    shows: 'invalid scheduling eligibility "often"',
  },
  {
    method: 'PUT',
    path: '/v1/node/none/drain',
    body: '{"DrainSpec":{"Deadline":"soon"}}',
    status: 400,
    type: TEXT,
    shows: 'DrainSpec.Deadline must be a duration in nanoseconds, got "soon"',
  },
  { path: '/.well-known/jwks.json', type: JSON_TYPE, shows: { keys: [{ kty: 'RSA', alg: 'RS256', use: 'sig' }] } },
  { path: '/.well-known/openid-configuration', status: 404, type: TEXT, shows: 'OIDC Discovery endpoint not enabled' },
  { path: '/v1/join-tokens', type: JSON_TYPE, shows: '[]' },
  { method: 'PUT', path: '/v1/join-tokens', body: '{"Role":"client"}', status: 400, shows: 'ca_key_file is not set' },
  { method: 'DELETE', path: '/v1/join-token/none', status: 404, shows: 'join token not found' },
  { path: '/v1/join/status/none', status: 200, shows: 'does not know this agent' },
  { path: '/v1/join/ca', status: 400, shows: 'only by HTTPS' },
  { method: 'PUT', path: '/v1/join/enroll', status: 400, shows: 'only by HTTPS' },
  { method: 'PUT', path: '/v1/join/renew', status: 400, shows: 'only by HTTPS' },
  { path: '/v1/operator/ca/rotation', status: 400, shows: 'tls.rpc is off' },
  { method: 'PUT', path: '/v1/operator/ca/rotation', body: '{}', status: 400, shows: 'replaces' },
  { method: 'PUT', path: '/v1/agent/tls/renew', status: 400, shows: 'tls.auto_renew is off' },
  { path: '/v1/operator/keyring/keys', type: JSON_TYPE, shows: [{ Algorithm: 'aes256-gcm', State: 'active' }] },
  { method: 'PUT', path: '/v1/operator/keyring/rotate', type: JSON_TYPE, shows: { Key: { State: 'active' } } },
  {
    method: 'DELETE',
    path: '/v1/operator/keyring/key/none',
    status: 404,
    type: TEXT,
    shows: 'root key not found',
  },
  { method: 'PUT', path: '/v1/var/one', body: '{"Items":{"k":"v"}}', type: JSON_TYPE, shows: { Items: { k: 'v' } } },
  { path: '/v1/var/one', type: JSON_TYPE, shows: { Path: 'one', Items: { k: 'v' } } },
  { path: '/v1/vars', type: JSON_TYPE, shows: [{ Path: 'one' }] },
  { method: 'DELETE', path: '/v1/var/one', status: 204, shows: '' },
  { path: '/v1/var/', status: 400, type: TEXT, shows: 'missing variable path' },
  {
    method: 'PUT',
    path: '/v1/jobs',
    body: JSON.stringify({ Job: JOB }),
    type: JSON_TYPE,
    shows: /"EvalID":"[0-9a-f-]{36}"/,
  },
  { path: '/v1/jobs', type: JSON_TYPE, shows: [{ ID: 'noop', Type: 'batch' }] },
  {
    method: 'PUT',
    path: '/v1/jobs/parse',
    body: '{"JobHCL":"x"}',
    status: 400,
    type: TEXT,
    shows: /^Failed to parse job: input.hcl:1,/,
  },
  {
    method: 'PUT',
    path: '/v1/jobs/parse',
    body: JSON.stringify({ JobHCL: 'variable "n" {}\njob "a" { name = upper(var.n) }', Variables: 'n = "b"' }),
    type: JSON_TYPE,
    shows: { ID: 'a', Name: 'B' },
  },
  {
    method: 'PUT',
    path: '/v1/validate/job',
    body: JSON.stringify({ Job: JOB }),
    type: JSON_TYPE,
    shows: { Error: '' },
  },
  { path: '/v1/job/noop', type: JSON_TYPE, shows: { ID: 'noop', Version: 0, TaskGroups: [{ Name: 'all' }] } },
  { path: '/v1/job/noop/allocations', type: JSON_TYPE, shows: /^\[/ },
  { path: '/v1/job/noop/evaluations', type: JSON_TYPE, shows: /"TriggeredBy":"job-register"/ },
  { path: '/v1/job/noop/usage/history', type: JSON_TYPE, shows: HISTORY },
  { path: '/v1/job/noop/health', type: JSON_TYPE, shows: { ID: 'noop', Reason: expect.any(String) } },
  { path: '/v1/job/noop/summary', type: JSON_TYPE, shows: { JobID: 'noop', Summary: { all: expect.any(Object) } } },
  { path: '/v1/job/noop/versions', type: JSON_TYPE, shows: { Versions: [{ Version: 0 }] } },
  { path: '/v1/job/noop/submission?version=0', status: 404, type: TEXT, shows: /./ },
  { path: '/v1/job/noop/deployment', type: JSON_TYPE, shows: 'null' },
  { path: '/v1/job/noop/deployments', type: JSON_TYPE, shows: [] },
  { path: '/v1/job/noop/services', type: JSON_TYPE, shows: [] },
  { path: '/v1/job/noop/actions', type: JSON_TYPE, shows: [] },
  { path: '/v1/deployments', type: JSON_TYPE, shows: [] },
  { path: '/v1/deployment/none', status: 404, type: TEXT, shows: 'deployment not found' },
  { path: '/v1/deployment/', status: 400, type: TEXT, shows: 'missing deployment ID' },
  { path: '/v1/deployment/allocations/none', type: JSON_TYPE, shows: [] },
  ...['promote', 'pause', 'fail', 'allocation-health', 'unblock'].map((name) => ({
    method: 'PUT',
    path: `/v1/deployment/${name}/none`,
    body: '{"DeploymentID":"none","HealthyAllocationIDs":["none"]}',
    status: 404,
    type: TEXT,
    shows: 'deployment not found',
  })),
  {
    method: 'PUT',
    path: '/v1/job/noop/stable',
    body: '{"JobID":"noop","JobVersion":0,"Stable":true}',
    type: JSON_TYPE,
    shows: { Index: expect.any(Number) },
  },
  {
    method: 'PUT',
    path: '/v1/job/noop/versions/first/tag',
    body: '{"Latest":true}',
    type: JSON_TYPE,
    shows: { Name: 'first' },
  },
  { method: 'DELETE', path: '/v1/job/noop/versions/first/tag', type: JSON_TYPE, shows: { Name: '' } },
  { path: '/v1/job/noop/tag', status: 404, type: TEXT, shows: 'invalid job tag endpoint' },
  {
    method: 'PUT',
    path: '/v1/job/noop/evaluate',
    body: '{"JobID":"noop"}',
    type: JSON_TYPE,
    shows: /"EvalID":"[0-9a-f-]{36}"/,
  },
  {
    method: 'PUT',
    path: '/v1/job/noop/revert',
    body: '{"JobID":"noop","JobVersion":0}',
    status: 400,
    shows: /current version/,
  },
  { path: '/v1/job/noop/scale', type: JSON_TYPE, shows: { JobID: 'noop', TaskGroups: { all: { Desired: 1 } } } },
  {
    method: 'PUT',
    path: '/v1/job/noop/scale',
    body: '{"Count":1,"Target":{"Group":"none"}}',
    status: 400,
    type: TEXT,
    shows: '"none" specified for scaling does not exist',
  },
  {
    method: 'PUT',
    path: '/v1/job/noop/plan',
    body: JSON.stringify({ Job: JOB, Diff: true }),
    type: JSON_TYPE,
    shows: { Diff: { ID: 'noop' } },
  },
  {
    path: '/v1/job/noop/action?task=main&action=none&allocID=none',
    status: 404,
    type: TEXT,
    shows: 'Unknown allocation "none"',
  },
  {
    method: 'PUT',
    path: '/v1/job/noop/dispatch',
    body: '{}',
    status: 400,
    type: TEXT,
    shows: 'not a parameterized job',
  },
  { method: 'PUT', path: '/v1/job/noop/dispatch/payload', status: 400, type: TEXT, shows: 'not a parameterized job' },
  { method: 'PUT', path: '/v1/job/noop/periodic/force', status: 400, type: TEXT, shows: 'non-periodic job' },
  {
    method: 'POST',
    path: '/v1/client/metadata',
    body: '{"Meta":{"none":null}}',
    type: JSON_TYPE,
    shows: { Dynamic: {} },
  },
  { method: 'PUT', path: '/v1/client/metadata', status: 405, type: TEXT, shows: 'Invalid method' },
  { path: '/v1/client/identity', type: JSON_TYPE, shows: { Claims: { nomad_node_pool: 'default' } } },
  { method: 'PUT', path: '/v1/client/identity/renew', type: JSON_TYPE, shows: {} },
  {
    method: 'PUT',
    path: '/v1/acl/identity/client-introduction-token',
    body: '{}',
    type: JSON_TYPE,
    shows: /"JWT":"ey/,
  },
  { path: '/v1/acl/identity/client-introduction-token', status: 405, type: TEXT, shows: 'Invalid method' },
  { path: '/v1/client/allocation/none/pause', status: 500, type: TEXT, shows: 'Enterprise only' },
  { path: '/v1/evaluations', type: JSON_TYPE, shows: /"JobID":"noop"/ },
  { path: '/v1/evaluations/count', type: JSON_TYPE, shows: { Count: expect.any(Number) } },
  {
    method: 'DELETE',
    path: '/v1/evaluations',
    body: '{}',
    status: 400,
    type: TEXT,
    shows: 'must be deleted by either ID or filter',
  },
  { path: '/v1/evaluation/none', status: 404, type: TEXT, shows: 'eval not found' },
  { path: '/v1/evaluation/none/allocations', type: JSON_TYPE, shows: [] },
  { path: '/v1/allocations', type: JSON_TYPE, shows: /^\[/ },
  { path: '/v1/allocation/none', status: 404, type: TEXT, shows: 'alloc not found' },
  { path: '/v1/allocation/none/checks', status: 404, type: TEXT, shows: 'Unknown allocation "none"' },
  { method: 'PUT', path: '/v1/allocation/none/stop', status: 404, type: TEXT, shows: 'allocation not found' },
  ...[
    'logs/none?task=main&type=stdout',
    'stream/none?path=x',
    'cat/none?path=x',
    'readat/none?path=x',
    'stat/none?path=x',
    'ls/none',
  ].map((path) => ({ path: `/v1/client/fs/${path}`, status: 404, type: TEXT, shows: 'Unknown allocation "none"' })),
  {
    path: '/v1/client/stats',
    type: JSON_TYPE,
    shows: { CPU: expect.any(Array), Memory: { Total: expect.any(Number) } },
  },
  ...['/v1/client/stats/history', '/v1/usage/history'].map((path) => ({ path, type: JSON_TYPE, shows: HISTORY })),
  { path: '/v1/nodes/usage', type: JSON_TYPE, shows: [{ CPU: { Total: expect.any(Number) } }] },
  { path: '/v1/jobs/usage', type: JSON_TYPE, shows: /^\[/ },
  ...['stats', 'stats/history', 'port/http', 'profile?task=main', 'checks', 'exec?task=main&command=[%22ls%22]'].map(
    (operation) => ({
      path: `/v1/client/allocation/none/${operation}`,
      status: 404,
      type: TEXT,
      shows: 'Unknown allocation "none"',
    }),
  ),
  { method: 'PUT', path: '/v1/client/gc', shows: '' },
  { method: 'PUT', path: '/v1/client/accept-region', type: JSON_TYPE, shows: { Changed: false } },
  ...['restart', 'signal', 'gc'].map((operation) => ({
    method: 'PUT',
    path: `/v1/client/allocation/none/${operation}`,
    body: '{"Signal":"SIGHUP"}',
    status: 404,
    type: TEXT,
    shows: 'Unknown allocation "none"',
  })),
  { path: '/v1/node/none/allocations', type: JSON_TYPE, shows: [] },
  { method: 'PUT', path: '/v1/node/none/evaluate', status: 404, type: TEXT, shows: 'node not found' },
  { method: 'PUT', path: '/v1/node/none/evict', status: 404, type: TEXT, shows: 'node not found' },
  { method: 'PUT', path: '/v1/node/none/purge', status: 404, type: TEXT, shows: 'node not found' },
  { path: '/v1/namespaces', type: JSON_TYPE, shows: [{ Name: 'default' }] },
  { method: 'PUT', path: '/v1/namespace', body: '{"Name":"dev"}', shows: '' },
  { method: 'PUT', path: '/v1/namespace/dev', body: '{"Name":"dev","Description":"try"}', shows: '' },
  { path: '/v1/namespace/dev', type: JSON_TYPE, shows: { Name: 'dev', Description: 'try' } },
  { method: 'DELETE', path: '/v1/namespace/dev', shows: '' },
  { path: '/v1/node/pools', type: JSON_TYPE, shows: [{ Name: 'all' }, { Name: 'default' }] },
  { method: 'PUT', path: '/v1/node/pools', body: '{"Name":"gpu"}', shows: '' },
  { method: 'PUT', path: '/v1/node/pool/gpu', body: '{"Name":"gpu","Description":"cards"}', shows: '' },
  { path: '/v1/node/pool/gpu', type: JSON_TYPE, shows: { Name: 'gpu', Description: 'cards' } },
  { path: '/v1/node/pool/gpu/jobs', type: JSON_TYPE, shows: [] },
  {
    method: 'PUT',
    path: '/v1/search',
    body: '{"Prefix":"gp","Context":"node_pools"}',
    type: JSON_TYPE,
    shows: { Matches: { node_pools: ['gpu'] } },
  },
  {
    method: 'POST',
    path: '/v1/search/fuzzy',
    body: '{"Text":"pu","Context":"node_pools"}',
    type: JSON_TYPE,
    shows: { Matches: { node_pools: [{ ID: 'gpu' }] } },
  },
  { path: '/v1/node/pool/gpu/nodes', type: JSON_TYPE, shows: [] },
  { method: 'DELETE', path: '/v1/node/pool/gpu', shows: '' },
  {
    path: '/v1/operator/scheduler/configuration',
    type: JSON_TYPE,
    shows: { SchedulerConfig: { SchedulerAlgorithm: 'binpack' } },
  },
  {
    method: 'PUT',
    path: '/v1/operator/scheduler/configuration',
    body: '{"SchedulerAlgorithm":"roulette"}',
    status: 400,
    type: TEXT,
    shows: 'invalid scheduler algorithm: roulette',
  },
  { method: 'DELETE', path: '/v1/job/noop?purge=true', type: JSON_TYPE, shows: /"EvalID":"[0-9a-f-]{36}"/ },
  { method: 'PUT', path: '/v1/system/gc', shows: '' },
  { method: 'PUT', path: '/v1/system/reconcile/summaries', shows: '' },
  { path: '/v1/event/stream?index=1', type: JSON_TYPE, shows: /^\{/, live: true },
  { path: '/v1/operator/snapshot', type: 'application/x-gzip', shows: GZIP },
  ...(
    [
      ['PUT', 'volume/csi/none/create', 'missing volume definition'],
      ['DELETE', 'volume/csi/none/delete', 'volume not found: none'],
      ['DELETE', 'volume/csi/none/detach?node=none', 'volume not found: none'],
      ['GET', 'volumes/external?plugin_id=none', 'no CSI plugin named: none'],
      ['GET', 'volumes/snapshot?plugin_id=none', 'no CSI plugin named: none'],
    ] as const
  ).map(([method, path, shows]) => ({
    method,
    path: `/v1/${path}`,
    ...(method === 'PUT' && { body: '{}' }),
    status: 500,
    shows,
  })),
  { path: '/v1/plugin/csi/none', status: 404, type: TEXT, shows: 'plugin not found' },
  { path: '/v1/operator/license', status: 204, shows: '' },
  { path: '/v1/service/', status: 400, type: TEXT, shows: /./ },
  { path: '/v1/volumes/claims', type: JSON_TYPE, shows: [] },
  { method: 'DELETE', path: '/v1/volumes/claim/none', status: 500, type: TEXT, shows: /./ },
  { path: '/v1/nodes/counts', type: JSON_TYPE, shows: /^\[/ },
  { path: '/v1/jobs/counts', type: JSON_TYPE, shows: /^\[/ },
  { path: '/v1/jobs/health', type: JSON_TYPE, shows: /^\[/ },
  { path: '/v1/jobs/statuses', type: JSON_TYPE, shows: /^\[/ },
  { path: '/v1/client/metadata', type: JSON_TYPE, shows: /"Dynamic":\{\}/ },
  {
    method: 'PUT',
    path: '/v1/operator/snapshot',
    body: 'hello\n',
    status: 400,
    type: TEXT,
    shows: 'the snapshot cannot be used: ',
  },
  { method: 'PUT', path: '/v1/operator/backup/keys', status: 400, shows: 'hands out its keys only with' },
  { method: 'PUT', path: '/v1/operator/backup/verified?created=x', status: 400, shows: 'Unix milliseconds' },
  { path: '/v1/uploads', type: JSON_TYPE, shows: '[]' },
  { method: 'PUT', path: '/v1/upload/x', status: 400, shows: 'size must be' },
  { method: 'PUT', path: '/v1/upload/x/renew?size=1', status: 400, shows: '64 lower-case hexadecimal digits' },
  { path: `/v1/upload/sha256:${'0'.repeat(64)}`, status: 404, shows: 'upload not found' },
  { method: 'DELETE', path: `/v1/upload/sha256:${'0'.repeat(64)}`, status: 404, shows: 'upload not found' },
  { path: '/v1/event/recent', type: JSON_TYPE, shows: 'Server joined' },
  { path: '/v1/operator/state/unreadable', type: JSON_TYPE, shows: '[]' },
  {
    method: 'DELETE',
    path: '/v1/operator/state/unreadable?table=jobs&key=a',
    status: 400,
    type: TEXT,
    shows: 'table "jobs" has no unreadable row "a"',
  },
  { path: '/v1/operator/raft/configuration', type: JSON_TYPE, shows: { Servers: [{ Leader: true }] } },
  {
    method: 'DELETE',
    path: '/v1/operator/raft/peer?id=none',
    status: 500,
    type: TEXT,
    shows: 'id "none" was not found in the Raft configuration',
  },
  {
    method: 'PUT',
    path: '/v1/operator/raft/transfer-leadership',
    status: 400,
    type: TEXT,
    shows: 'must specify id or address',
  },
  { path: '/v1/operator/autopilot/configuration', type: JSON_TYPE, shows: { LastContactThreshold: '200ms' } },
  { method: 'PUT', path: '/v1/operator/autopilot/configuration?cas=1', body: '{}', type: JSON_TYPE, shows: 'false' },
  { path: '/v1/operator/autopilot/health', type: JSON_TYPE, shows: { Healthy: true, Servers: [{ Voter: true }] } },
  { path: '/v1/acl/token/self', type: JSON_TYPE, shows: { AccessorID: 'acls-disabled' } },
  { path: '/v1/acl/policy/self', status: 403, type: TEXT, shows: 'Permission denied' },
  ...(
    [
      ['PUT', 'bootstrap'],
      ['PUT', 'explain'],
      ['GET', 'policies'],
      ['GET', 'policy/none'],
      ['GET', 'policy/'],
      ['GET', 'roles'],
      ['PUT', 'role'],
      ['GET', 'role/none'],
      ['GET', 'role/name/none'],
      ['GET', 'role/name/'],
      ['GET', 'role/a/b'],
      ['GET', 'role/'],
      ['GET', 'tokens'],
      ['PUT', 'token'],
      ['GET', 'token/none'],
      ['GET', 'token/'],
      ['PUT', 'token/onetime'],
      ['PUT', 'token/onetime/exchange'],
      ['GET', 'auth-methods'],
      ['PUT', 'auth-method'],
      ['GET', 'auth-method/none'],
      ['GET', 'auth-method/'],
      ['GET', 'auth-method/a/b'],
      ['GET', 'binding-rules'],
      ['PUT', 'binding-rule'],
      ['GET', 'binding-rule/none'],
      ['GET', 'binding-rule/'],
      ['GET', 'binding-rule/a/b'],
      ['PUT', 'oidc/auth-url'],
      ['PUT', 'oidc/complete-auth'],
      ['PUT', 'oidc/none'],
      ['GET', 'login'],
      ['PUT', 'login'],
    ] as const
  ).map(([method, path]) => ({
    method,
    path: `/v1/acl/${path}`,
    status: 400,
    type: TEXT,
    shows: 'ACL support disabled',
  })),
  ...['services', 'service/web', 'scaling/policies', 'volumes?type=csi', 'plugins?type=csi'].map((path) => ({
    path: `/v1/${path}`,
    type: JSON_TYPE,
    shows: [],
  })),
  ...(
    [
      ['create', 'missing name'],
      ['create/', 'missing name'],
      ['register', 'node ID is required'],
      ['register/', 'node ID is required'],
    ] as const
  ).map(([operation, shows]) => ({
    method: 'PUT',
    path: `/v1/volume/host/${operation}`,
    body: '{"Volume":{}}',
    status: 500,
    type: TEXT,
    shows,
  })),
  { path: '/v1/operator/license', status: 204, shows: '' },
  ...['var/none', 'scaling/policy/none', 'volume/host/none', 'volume/csi/none', 'plugin/none'].map((path) => ({
    path: `/v1/${path}`,
    status: 404,
    type: TEXT,
    shows: ' not found',
  })),
  ...[
    'operator/utilization',
    'quota',
    'quota/none',
    'quotas',
    'quota-usages',
    'recommendation',
    'recommendation/none',
    'recommendations',
    'recommendations/apply',
    'sentinel/policies',
    'sentinel/policy/none',
  ].map((path) => ({ path: `/v1/${path}`, status: 501, type: TEXT, shows: 'Nomad Enterprise only endpoint' })),
  { path: '/ui/', type: 'text/html; charset=utf-8', shows: '<div id="app">' },
  { path: '/v1/none', status: 404, shows: '' },
];

async function request({ method = 'GET', path, body, live }: Row) {
  const leave = new AbortController();
  const init = body === undefined ? {} : { body };
  const response = await fetch(agent.url + path, { method, ...init, redirect: 'manual', signal: leave.signal });
  if (live !== true) return { response, text: await response.text() };
  // Causes log lines and a change for the streams.
  await fetch(`${agent.url}/v1/agent/health`);
  await fetch(`${agent.url}/v1/jobs`, { method: 'PUT', body: JSON.stringify({ Job: JOB }) });
  const reader = response.body?.getReader();
  const { value } = (await reader?.read()) ?? {};
  leave.abort();
  return { response, text: new TextDecoder().decode(value) };
}

test.each(rows)('$method $path', async (row) => {
  const { response, text } = await request(row);
  expect(response.status).toBe(row.status ?? 200);
  if (row.type !== undefined) expect(response.headers.get('content-type')).toBe(row.type);
  if (row.shows instanceof RegExp) expect(text).toMatch(row.shows);
  else if (typeof row.shows === 'string') expect(text).toContain(row.shows);
  else expect(JSON.parse(text)).toMatchObject(row.shows);
});

test('the table covers every operation of the API', async () => {
  const inner = await startDevAgent();
  await inner.stop();
  const driven = rows.map(({ path }) => path.replace(/\?.*/, ''));
  const missing = inner.agent.routes.filter(({ path }) => {
    const pattern = new RegExp(`^${path.replace(/:\w+\+?/g, '[^/]+').replace('*', '.*')}$`);
    return !driven.some((each) => pattern.test(each));
  });
  expect(missing.map(({ path }) => path)).toEqual([]);
});

test('the banner shows the agent, its addresses, and working commands', async () => {
  const { stdout } = agent.program;
  expect(stdout).toContain(`HTTP: ${agent.url}\n`);
  expect(stdout).toContain(`RPC: ${agent.host}:4647\n`);
  expect(stdout).toContain(`Gossip: ${agent.host}:4648\n`);
  const urls = [...stdout.matchAll(/curl '?([^'\s]+)'?/g)].map((match) => match[1] ?? '');
  expect(urls).toHaveLength(3);
  for (const url of urls) {
    const leave = new AbortController();
    const { status } = await fetch(url, { signal: leave.signal });
    leave.abort();
    expect(status).toBe(200);
  }
});
