import { secretOf } from '../kit/test-agent.js';
import { sampleJob, uuidOf } from './scheduling-agent.js';

/** A request for something of `owner`. */
interface Case {
  readonly url: string;
  readonly body?: object;
  /** The status that the owner gets; default 200. Others are errors that follow the check. */
  readonly status?: number;
  /** A text that only the owner sees, on routes that filter their reply instead of denying it. */
  readonly hides?: string;
}

/** The IDs of what belongs to the job `shop` of `owner`. */
interface Owned {
  readonly alloc: string;
  readonly deployment: string;
  /** The ID of the host volume `files`. */
  readonly volume: string;
}

/** One case for each route that leaves its checks to the handler. Those that end something come last. */
export function handlerCases({ alloc, deployment, volume }: Owned): Readonly<Record<string, Case>> {
  const job = { Job: sampleJob('other', { Datacenters: ['nowhere'] }) };
  const file = 'path=alloc/logs/main.stdout.0';
  const change = (name: string, body: object, status = 200): Readonly<Record<string, Case>> => ({
    [`PUT /v1/deployment/${name}/:id`]: {
      url: `/v1/deployment/${name}/${deployment}`,
      body: { DeploymentID: deployment, ...body },
      status,
    },
  });
  const files = (part: string): string => `/v1/client/volume/files${part}?volume_id=${volume}`;
  const accessor = secretOf('accessor of owner');
  return {
    'PUT /v1/acl/explain': { url: '/v1/acl/explain', body: { Token: accessor, Method: 'GET', Path: '/v1/jobs' } },
    'GET /v1/agent/console': { url: '/v1/agent/console', hides: 'shop' },
    'PUT /v1/steppe/app/:name/releases': {
      url: '/v1/steppe/app/other/releases',
      body: { ...job, Kind: 'code' },
      status: 400,
    },
    'PUT /v1/jobs': { url: '/v1/jobs', body: job },
    'PUT /v1/job/:id+': { url: '/v1/job/other', body: job },
    'PUT /v1/job/:id+/plan': { url: '/v1/job/other/plan', body: job },
    'PUT /v1/validate/job': { url: '/v1/validate/job', body: job },
    'PUT /v1/join-tokens': { url: '/v1/join-tokens', body: { Role: 'client' }, status: 400 },
    'GET /v1/event/recent': { url: '/v1/event/recent?namespace=*', hides: 'shop' },
    'GET /v1/namespaces': { url: '/v1/namespaces', hides: 'default' },
    'GET /v1/node/pools': { url: '/v1/node/pools', hides: 'default' },
    'PUT /v1/node/pools': { url: '/v1/node/pools', body: { Name: 'default-2' } },
    'PUT /v1/search': { url: '/v1/search', body: { Prefix: 'sh', Context: 'all' }, hides: 'shop' },
    'PUT /v1/search/fuzzy': { url: '/v1/search/fuzzy', body: { Text: 'sho', Context: 'all' }, hides: 'shop' },
    'GET /v1/services': { url: '/v1/services?namespace=*', hides: 'shop' },
    'GET /v1/service/:path+': { url: '/v1/service/shop-front' },
    'GET /v1/vars': { url: '/v1/vars?namespace=*', hides: 'shop' },
    'GET /v1/var/:path+': { url: '/v1/var/shop-key' },
    'PUT /v1/var/:path+': { url: '/v1/var/shop-key', body: { Items: { a: 'c' } } },
    'DELETE /v1/var/:path+': { url: '/v1/var/shop-key', status: 204 },
    'GET /v1/volumes': { url: '/v1/volumes?type=host' },
    'GET /v1/volumes/claims': { url: '/v1/volumes/claims' },
    'DELETE /v1/volumes/claim/:id': { url: `/v1/volumes/claim/${uuidOf(1)}`, status: 500 },
    'PUT /v1/volume/host/create': { url: '/v1/volume/host/create', body: { Volume: { Name: 'data' } } },
    'PUT /v1/volume/host/create/*': { url: '/v1/volume/host/create/', body: { Volume: {} }, status: 500 },
    'PUT /v1/volume/host/register/*': { url: '/v1/volume/host/register/', body: { Volume: {} }, status: 500 },
    'PUT /v1/volume/host/register': { url: '/v1/volume/host/register', body: { Volume: {} }, status: 500 },
    'GET /v1/allocation/:id': { url: `/v1/allocation/${alloc}`, hides: 'shop' },
    'GET /v1/deployment/:id': { url: `/v1/deployment/${deployment}`, hides: 'shop' },
    'GET /v1/deployment/allocations/:id': { url: `/v1/deployment/allocations/${deployment}`, hides: 'shop' },
    'GET /v1/client/volume/:name': { url: files('') },
    'GET /v1/client/volume/:name/archive': { url: files('/archive') },
    'PUT /v1/client/volume/:name/archive': { url: files('/archive'), body: {}, status: 409 },
    'PUT /v1/client/volume/:name/hold': { url: files('/hold') },
    'DELETE /v1/client/volume/:name/archive': { url: files('/archive') },
    'DELETE /v1/client/volume/:name/hold': { url: files('/hold') },
    'GET /v1/client/fs/ls/:id': { url: `/v1/client/fs/ls/${alloc}` },
    'GET /v1/client/fs/stat/:id': { url: `/v1/client/fs/stat/${alloc}?${file}` },
    'GET /v1/client/fs/cat/:id': { url: `/v1/client/fs/cat/${alloc}?${file}` },
    'GET /v1/client/fs/readat/:id': { url: `/v1/client/fs/readat/${alloc}?${file}` },
    'GET /v1/client/fs/stream/:id': { url: `/v1/client/fs/stream/${alloc}?${file}&follow=false` },
    'GET /v1/client/fs/logs/:id': { url: `/v1/client/fs/logs/${alloc}?task=main&type=stdout` },
    'GET /v1/steppe/client/log-changes/:id': { url: `/v1/steppe/client/log-changes/${alloc}` },
    'GET /v1/client/allocation/:id/stats/history': { url: `/v1/client/allocation/${alloc}/stats/history` },
    'GET /v1/client/allocation/:id/stats': { url: `/v1/client/allocation/${alloc}/stats` },
    'GET /v1/allocation/:id/checks': { url: `/v1/allocation/${alloc}/checks` },
    'GET /v1/client/allocation/:id/checks': { url: `/v1/client/allocation/${alloc}/checks` },
    // The owner passes the check, and is then told that these need a WebSocket.
    'GET /v1/client/allocation/:id/exec': {
      url: `/v1/client/allocation/${alloc}/exec?task=main&command=["true"]`,
      status: 400,
    },
    'GET /v1/client/allocation/:id/port/:label': { url: `/v1/client/allocation/${alloc}/port/http`, status: 400 },
    'GET /v1/job/:id+/action': { url: `/v1/job/shop/action?allocID=${alloc}&task=main&action=a`, status: 400 },
    'GET /v1/client/allocation/:id/profile': { url: `/v1/client/allocation/${alloc}/profile?task=main`, status: 400 },
    'GET /v1/client/allocation/:id/gc': { url: `/v1/client/allocation/${alloc}/gc`, status: 400 },
    'PUT /v1/client/allocation/:id/signal': {
      url: `/v1/client/allocation/${alloc}/signal`,
      body: { Signal: 'SIGCONT' },
    },
    'PUT /v1/client/allocation/:id/restart': { url: `/v1/client/allocation/${alloc}/restart`, body: {} },
    ...change('unblock', {}),
    ...change('pause', { Pause: false }),
    ...change('promote', { All: true }),
    ...change('allocation-health', { HealthyAllocationIDs: [uuidOf(1)] }, 400),
    ...change('fail', {}),
    'PUT /v1/allocation/:id/stop': { url: `/v1/allocation/${alloc}/stop` },
  };
}
