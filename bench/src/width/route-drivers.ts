// Turns the routes of the reference into requests.
import type { CallOptions } from '../http-call.js';
import { jobOf, SMALL_JOB } from '../job-registrar.js';
import type { Driver } from './driver.js';
import { JOB_FILE } from './command-drivers.js';
import type { Samples } from './wide-region.js';

interface Request extends Pick<CallOptions, 'body' | 'reading'> {
  /** Names a further use of the same route. */
  readonly variant?: string;
  /** Default: the path of the route, with the IDs of the samples. */
  readonly path?: string;
  readonly query?: string;
  /** Creates what the request deletes. This write is not timed. */
  readonly before?: object;
}

/** The value of the parameter that follows each prefix. */
const parameters = (ids: Samples): readonly (readonly [prefix: RegExp, value: string])[] => [
  [/^\/v1\/(client\/fs\/\w+|(client\/)?allocation)\/:id/, ids.alloc],
  [/^\/v1\/(job\/:id|service\/:path)/, 'web'],
  [/^\/v1\/(steppe\/)?node\/:id/, ids.node],
  [/^\/v1\/node\/pool\/:name\//, 'default'],
  [/^\/v1\/(acl\/policy|acl\/role\/name|namespace|node\/pool)\/:name/, 'other-0'],
  [/^\/v1\/evaluation\/:id/, ids.evaluation],
  [/^\/v1\/deployment\/(allocations\/)?:id/, ids.deployment],
  [/^\/v1\/acl\/token\/:accessor/, ids.accessor],
  [/^\/v1\/acl\/role\/:id/, ids.role],
  [/^\/v1\/scaling\/policy\/:id/, ids.scaling],
  [/^\/v1\/var\/:path/, 'app/0'],
  [/^\/v1\/steppe\/app\/:name/, 'shop'],
];

/** The requests for routes that need more than a path. @param n - differs for each request, so that a write is a change */
function requests(ids: Samples, n: number): Readonly<Record<string, Request | readonly Request[]>> {
  const Job = { ...jobOf('idle', { ...SMALL_JOB, type: 'service', count: 0 }), Meta: { n: `${n}` } };
  const named = { Name: 'other-0', Description: `${n}` };
  const policy = { ...named, Rules: 'namespace "default" { policy = "read" }' };
  const file = 'path=main/local/file';
  const near = (route: string, query: string): readonly Request[] => [
    { query },
    { variant: 'forwarded', path: `/v1/client/fs/${route}/${ids.farAlloc}`, query },
  ];
  // A filter that changes keeps a list from being served from a cache.
  const list = (field: string, query = ''): readonly Request[] => [
    { query },
    { variant: 'filtered', query: `${query}&filter=${field}!=%22${n}%22` },
  ];
  const wide = (route: string): Request => ({ path: `/v1/job/wide/${route}` });
  const gone = (path: string, before: object): Request => ({ path: `${path}/gone`, before });
  return {
    'GET /v1/agent/pprof/*': ['goroutine', 'heap', 'cmdline'].map((variant) => ({
      variant,
      path: `/v1/agent/pprof/${variant}`,
    })),
    'GET /v1/agent/keyring/*': { path: '/v1/agent/keyring/list' },
    'GET /v1/allocations': list('ID'),
    'GET /v1/evaluations': list('ID'),
    'GET /v1/jobs': list('ID'),
    'GET /v1/nodes': list('ID'),
    'GET /v1/vars': list('VariableMetadata.Path'),
    'GET /v1/acl/tokens': list('Name'),
    'GET /v1/metrics': [{}, { variant: 'Prometheus', query: 'format=prometheus' }],
    'GET /v1/client/fs/cat/:id': near('cat', file),
    'GET /v1/client/fs/logs/:id': near('logs', 'task=main&type=stdout&origin=start'),
    'GET /v1/client/fs/ls/:id': near('ls', 'path=main/local/many'),
    'GET /v1/client/fs/readat/:id': { query: `${file}&offset=1000&limit=1000000` },
    'GET /v1/client/fs/stat/:id': { query: file },
    'GET /v1/client/fs/stream/:id': near('stream', `${file}&follow=false`),
    'GET /v1/job/:id+/allocations': wide('allocations'),
    'GET /v1/job/:id+/scale': wide('scale'),
    'GET /v1/job/:id+/submission': { query: 'version=0' },
    'GET /v1/plugins': { query: 'type=csi' },
    'GET /v1/volumes': { query: 'type=host' },
    'GET /v1/operator/import': { query: 'kind=jobs' },
    'PUT /v1/jobs': { body: { Job } },
    'PUT /v1/job/:id+': { path: '/v1/job/idle', body: { Job } },
    'PUT /v1/job/:id+/plan': { path: '/v1/job/idle/plan', body: { Job, Diff: true } },
    'PUT /v1/job/:id+/evaluate': { body: { JobID: 'web' } },
    'PUT /v1/job/:id+/scale': { body: { Target: { Group: 'main' }, Message: `${n}` } },
    'PUT /v1/job/:id+/stable': { body: { JobID: 'web', JobVersion: 0, Stable: true } },
    'DELETE /v1/job/:id+': { ...gone('/v1/job', { Job: { ...Job, ID: 'gone' } }), query: 'purge=true' },
    'PUT /v1/jobs/parse': { body: { JobHCL: JOB_FILE } },
    'POST /v1/jobs/statuses': { body: { Jobs: [{ ID: 'wide', Namespace: 'default' }] } },
    'PUT /v1/validate/job': { body: { Job } },
    'PUT /v1/search': { body: { Prefix: 'job-1', Context: 'all' } },
    'PUT /v1/search/fuzzy': { body: { Text: 'ob-1', Context: 'all' } },
    'PUT /v1/var/:path+': { body: { Items: { n: `${n}` } } },
    'DELETE /v1/var/:path+': gone('/v1/var', { Items: { key: 'value' } }),
    'PUT /v1/namespace': { body: named },
    'PUT /v1/namespace/:name': { body: named },
    'DELETE /v1/namespace/:name': gone('/v1/namespace', { Name: 'gone' }),
    'PUT /v1/node/pools': { body: named },
    'PUT /v1/node/pool/:name': { body: named },
    'DELETE /v1/node/pool/:name': gone('/v1/node/pool', { Name: 'gone' }),
    'PUT /v1/acl/policy/:name': { body: policy },
    'DELETE /v1/acl/policy/:name': gone('/v1/acl/policy', { ...policy, Name: 'gone' }),
    'PUT /v1/acl/role': { body: { Name: `role-${n}`, Policies: [{ Name: 'other-0' }] } },
    'PUT /v1/acl/token': { body: { Type: 'client', Policies: ['other-0'] } },
    'PUT /v1/acl/token/:accessor': { body: { AccessorID: ids.accessor, Type: 'client', Policies: [`other-${n % 2}`] } },
    'PUT /v1/acl/token/onetime': { body: {} },
    'PUT /v1/acl/identity/client-introduction-token': { body: {} },
    'PUT /v1/node/:id/evaluate': { body: {} },
    'PUT /v1/node/:id/eligibility': { body: { NodeID: ids.node, Eligibility: 'eligible' } },
    'POST /v1/client/metadata': { body: { Meta: { n: `${n}` } } },
    'PUT /v1/client/allocation/:id/signal': { body: { Signal: 'SIGCONT' } },
    'PUT /v1/operator/scheduler/configuration': { body: { SchedulerAlgorithm: 'spread' } },
    'PUT /v1/system/reconcile/summaries': { body: {} },
  };
}

/** Reads that delete the samples, never end, or are WebSockets. */
const UNTIMED = /\/(gc|monitor|exec|action|heapsnapshot|profile|log-changes\/:id)$|\/event\/stream|\/port\//;

/** Nomad's nearest route, for the routes that only Steppe has. */
const STAND_INS: Readonly<Record<string, string>> = {
  'GET /v1/jobs/health': '/v1/jobs/statuses',
  'GET /v1/jobs/counts': '/v1/jobs',
  'GET /v1/job/:id+/health': '/v1/job/web/allocations',
  'GET /v1/nodes/counts': '/v1/nodes',
  'GET /v1/nodes/usage': '/v1/nodes?resources=true',
  'GET /v1/agent/diagnostics': '/v1/agent/host',
  'GET /v1/agent/gossip': '/v1/agent/members',
  'GET /v1/steppe/apps': '/v1/jobs?prefix=web',
  'GET /v1/steppe/app/:name': '/v1/job/web/versions',
};

/** @returns no driver for a route whose request the benchmark does not know */
export function routeDrivers(route: string, ids: Samples): readonly Driver[] {
  const [method = '', pattern = ''] = route.split(' ');
  const value = parameters(ids).find(([prefix]) => prefix.test(pattern))?.[1];
  const ownPath = value === undefined ? pattern : pattern.replace(/:\w+\+?/, value);
  const requestsAt = (n: number): readonly Request[] =>
    [requests(ids, n)[route] ?? (method === 'GET' && !UNTIMED.test(pattern) ? {} : [])].flat();
  const standIn = STAND_INS[route];
  return requestsAt(0).flatMap(({ variant, path = ownPath, query }, at): readonly Driver[] =>
    /[:*]/.test(path)
      ? []
      : [
          {
            name: `\`${route}\`${variant === undefined ? '' : `, ${variant}`}`,
            standIn,
            async run(region, n) {
              if (region.product === 'Nomad' && standIn !== undefined) return region.request(standIn);
              const request = requestsAt(n)[at];
              if (request?.before !== undefined) await region.request(path, { body: request.before });
              const url = query === undefined ? path : `${path}?${request?.query}`;
              return region.request(url, { method, body: request?.body });
            },
          },
        ],
  );
}
