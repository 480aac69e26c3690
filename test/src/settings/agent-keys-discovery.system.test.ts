import { afterEach, expect, test } from '@jest/globals';
import { loadAgentConfig } from '@steppe/config';
import { eventually, killProcessesIn, MockServer, ownLoopbackHost } from '@steppe/testing';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { shellTask } from '../api/running-job.js';
import { Cluster } from '../kit/cluster.js';
import { embedServer, embedSingleNode, embedWorker, type ConfiguredAgent } from '../kit/configured-agent.js';

interface Instance {
  readonly AllocID: string;
  readonly Address: string;
  readonly Health?: string;
}

const cluster = new Cluster();
afterEach(() => cluster.stop());

const INSECURE = 'insecure = true';
const clientOf = ({ host }: ConfiguredAgent): string => `${INSECURE} client { servers = ["${host}:4647"] }`;

/** The status of each path of the checks; `undefined` leaves a request unanswered. */
const statuses = new Map<string, number | undefined>();
const target = await MockServer.start(({ url = '' }, response) => {
  const status = statuses.get(url);
  if (status !== undefined) response.writeHead(status).end();
});

const jobWith = (ID: string, group: object, Namespace = 'default') => ({
  Job: { ID, Namespace, TaskGroups: [{ Name: 'g', Tasks: [shellTask('main', 'exec sleep 600')], ...group }] },
});

/** Two instances of `web`, whose checks ask for `/0` and `/1`. */
const WEB = jobWith('web', {
  Count: 2,
  Update: { MaxParallel: 0 },
  Services: [
    {
      Name: 'web',
      Provider: 'nomad',
      Address: '127.0.0.1',
      PortLabel: `${target.port}`,
      Tags: ['i${NOMAD_ALLOC_INDEX}'],
      Checks: [{ Type: 'http', Path: '/${NOMAD_ALLOC_INDEX}', Interval: 1e9, Timeout: 600e9 }],
    },
  ],
});

function resolverAt(host: string, port = 8_600): Resolver {
  const resolver = new Resolver({ timeout: 5_000, tries: 1 });
  resolver.setServers([`${host}:${port}`]);
  return resolver;
}

/** The addresses of a name, or the code of the error. */
const lookUp = (resolver: Resolver, name: string): Promise<unknown> =>
  resolver.resolve4(name).catch((error: unknown) => (error as NodeJS.ErrnoException).code);

test('only_healthy hides instances that are starting or failing from requests that do not ask', async () => {
  const server = await embedServer(cluster, INSECURE);
  const host = ownLoopbackHost();
  const settings = `${clientOf(server)} service_discovery { only_healthy = true } dns { enabled = true address = "${host}" }`;
  const worker = await embedWorker(cluster, settings, { host });
  const health = async (agent: ConfiguredAgent, query = '') =>
    (await agent.json<Instance[]>(`/v1/service/web?${query}`)).map(({ Health }) => Health ?? 'no field').toSorted();
  await server.json('/v1/jobs', WEB);
  await eventually(async () => expect(await health(server, 'healthy=false')).toEqual(['pending', 'pending']));
  expect([await health(worker), await worker.json('/v1/services')]).toEqual([[], []]);
  expect(await health(server)).toEqual(['no field', 'no field']);

  const url = `http://${host}:4646/v1/service/web`;
  const woken = fetch(`${url}?index=${(await fetch(url)).headers.get('X-Nomad-Index')}`);
  statuses.set('/0', 200).set('/1', 500);
  target.raw.closeAllConnections();
  expect((await woken).status).toBe(200);
  await eventually(async () => expect(await health(worker, 'healthy=false')).toEqual(['critical', 'passing']));
  expect([await health(worker), await health(server, 'healthy=true')]).toEqual([['passing'], ['passing']]);
  for (const key of 'abcdef') expect(await health(worker, `choose=1|${key}`)).toEqual(['passing']);
  expect(await worker.json('/v1/services')).toMatchObject([{ Services: [{ ServiceName: 'web', Tags: ['i0'] }] }]);
  expect((await worker.ask('/v1/service/web?healthy=maybe')).status).toBe(400);
  const dns = resolverAt(host);
  await eventually(async () => expect(await lookUp(dns, 'i0.web.service.consul')).toEqual(['127.0.0.1']));
  expect(await lookUp(dns, 'i1.web.service.consul')).toBe('ENOTFOUND');

  const Templates = [
    {
      DestPath: 'local/web',
      ChangeMode: 'noop',
      EmbeddedTmpl: '{{ len (nomadService "web") }} of {{ len (service "web|any") }}',
    },
  ];
  await server.json('/v1/jobs', jobWith('reader', { Tasks: [shellTask('main', 'exec sleep 600', { Templates })] }));
  await eventually(async () => {
    const [reader] = await server.json<{ ID: string }[]>('/v1/job/reader/allocations');
    expect((await worker.ask(`/v1/client/fs/cat/${reader?.ID}?path=main/local/web`)).text).toBe('1 of 2');
  });

  // The check gets no further result, so only the restart can change the instance's health.
  statuses.delete('/0');
  const [healthy] = await worker.json<Instance[]>('/v1/service/web');
  await worker.json(`/v1/client/allocation/${healthy?.AllocID}/restart`, {});
  await eventually(async () => expect(await health(worker, 'healthy=false')).toEqual(['critical', 'pending']));
  await eventually(async () => expect(await lookUp(dns, 'web.service.consul')).toBe('ENOTFOUND'));
});

test('instances stay healthy through a restart of their agent, before their checks have run again', async () => {
  const server = await embedServer(cluster, INSECURE);
  const { agent, host } = await embedWorker(cluster, clientOf(server));
  const health = async () =>
    (await server.json<Instance[]>('/v1/service/web?healthy=false')).map(({ Health }) => Health);
  statuses.set('/0', 200).set('/1', 200);
  await server.json('/v1/jobs', WEB);
  await eventually(async () => expect(await health()).toEqual(['passing', 'passing']));
  statuses.clear();
  await agent.stop();
  await embedWorker(cluster, clientOf(server), { host });
  // The node reports this service after it has got the servers' version of its other allocations.
  await server.json('/v1/jobs', jobWith('later', { Services: [{ Name: 'later', Provider: 'nomad' }] }));
  await eventually(async () => expect(await server.json('/v1/service/later')).toHaveLength(1));
  expect(await health()).toEqual(['passing', 'passing']);
});

test('the service of a task that has died while its agent was down is removed before the task restarts', async () => {
  const server = await embedServer(cluster, INSECURE);
  const { agent, host, dataDir } = await embedWorker(cluster, clientOf(server));
  const task = shellTask('main', 'exec sleep 600', { Services: [{ Name: 'lost', Provider: 'nomad' }] });
  const RestartPolicy = { Attempts: 1, Delay: 600e9, Interval: 1_800e9, Mode: 'delay' };
  await server.json('/v1/jobs', jobWith('lost', { Tasks: [task], RestartPolicy }));
  await eventually(async () => expect(await server.json('/v1/service/lost')).toHaveLength(1));
  await agent.stop();
  killProcessesIn(dataDir);
  await embedWorker(cluster, clientOf(server), { host });
  await eventually(async () => expect(await server.json('/v1/service/lost')).toEqual([]));
});

test('dns answers for its domains and namespaces, on a client agent only with a token', async () => {
  const [serverHost, host] = [ownLoopbackHost(), ownLoopbackHost()];
  const acl = 'acl { enabled = true }';
  const server = await embedSingleNode(cluster, `${INSECURE} ${acl} dns { enabled = true address = "${serverHost}" }`, {
    host: serverHost,
  });
  const { SecretID: root } = await server.json<{ SecretID: string }>('/v1/acl/bootstrap', {});
  await server.json('/v1/namespace/team', { Name: 'team' }, root);
  await server.json(
    '/v1/jobs',
    jobWith('db', { Services: [{ Name: 'DB', Address: '192.0.2.1', PortLabel: '5432' }] }),
    root,
  );
  await server.json('/v1/jobs', jobWith('mq', { Services: [{ Name: 'mq', Address: '192.0.2.2' }] }, 'team'), root);
  await eventually(async () => expect(await server.json('/v1/services?namespace=*', undefined, root)).toHaveLength(2));
  const onServer = resolverAt(serverHost);
  await eventually(async () => expect(await lookUp(onServer, 'db.service.nomad')).toEqual(['192.0.2.1']));
  expect(await onServer.resolveSrv('_db._tcp.service.consul')).toMatchObject([
    { port: 5_432, name: 'c0000201.addr.dc1.consul' },
  ]);
  expect(await lookUp(onServer, 'mq.service.consul')).toBe('ENOTFOUND');
  expect(await lookUp(onServer, 'example.test')).toBe('EREFUSED');

  let token = '';
  const readConfig = async () => {
    const text = `data_dir = "${worker.dataDir}" client { enabled = true } dns { token = "${token}" }
      bind_addr = "${host}" advertise { http = "${host}" rpc = "${host}" serf = "${host}" } ${INSECURE}`;
    const files = { isFolder: () => false, listFiles: () => [], readFile: () => text };
    const flags = { config: ['file'] };
    return loadAgentConfig({ flags, environment: {} }, { files, interfaces: () => [], cpuCount: 2 }).config;
  };
  const block = `dns { enabled = true address = "${host}" port = 8653 domains = ["corp"] namespaces = ["team"] ttl = "7s" }`;
  const worker: ConfiguredAgent = await embedWorker(cluster, `${clientOf(server)} ${acl} ${block}`, {
    host,
    machine: { readConfig },
  });
  const onWorker = resolverAt(host, 8_653);
  await eventually(() =>
    expect(worker.log.join('')).toContain('set dns.token to a token with read-job in the namespace'),
  );
  expect(await lookUp(onWorker, 'mq.service.corp')).toBe('ESERVFAIL');

  await server.json(
    '/v1/acl/policy/dns',
    { Name: 'dns', Rules: 'namespace "*" { capabilities = ["read-job"] }' },
    root,
  );
  ({ SecretID: token } = await server.json<{ SecretID: string }>(
    '/v1/acl/token',
    { Type: 'client', Policies: ['dns'] },
    root,
  ));
  await worker.agent.reload();
  await eventually(async () =>
    expect(await onWorker.resolve4('mq.service.corp', { ttl: true })).toEqual([{ address: '192.0.2.2', ttl: 7 }]),
  );
  expect(await lookUp(onWorker, 'db.service.default.ns.corp')).toBe('ENOTFOUND');
  expect(await lookUp(onWorker, 'mq.service.consul')).toBe('EREFUSED');

  await server.agent.stop();
  await eventually(() => expect(worker.log.join('')).toContain('DNS cannot read services, and answers from its cache'));
  expect(await lookUp(resolverAt(host, 8_653), 'mq.service.corp')).toEqual(['192.0.2.2']);
});

test('a node reads the services in node_namespaces with its own identity, and warns about what does not work', async () => {
  const acl = 'acl { enabled = true }';
  const server = await embedServer(cluster, `${INSECURE} ${acl} dns { node_namespaces = ["default"] }`);
  const { SecretID: root } = await server.json<{ SecretID: string }>('/v1/acl/bootstrap', {});
  await server.json('/v1/namespace/team', { Name: 'team' }, root);
  await server.json('/v1/jobs', jobWith('db', { Services: [{ Name: 'db', Address: '192.0.2.1' }] }), root);
  await server.json('/v1/jobs', jobWith('mq', { Services: [{ Name: 'mq', Address: '192.0.2.2' }] }, 'team'), root);
  const host = ownLoopbackHost();
  const other = createServer().listen(8_600, host).unref();
  await once(other, 'listening');
  const block = `dns { enabled = true address = "${host}" namespaces = ["default", "team"] serve_tasks = false }`;
  const worker = await embedWorker(cluster, `${clientOf(server)} ${acl} ${block}`, { host });
  const health = async () => JSON.stringify(await worker.json('/v1/agent/health'));
  await eventually(async () => expect(await health()).toMatch(/cannot open the port.*dns.node_namespaces/));
  other.close();
  await eventually(async () => expect(await server.json('/v1/services?namespace=*', undefined, root)).toHaveLength(2));
  await eventually(async () => expect(await lookUp(resolverAt(host), 'db.service.nomad')).toEqual(['192.0.2.1']));
  expect(await lookUp(resolverAt(host), 'mq.service.team.ns.nomad')).toBe('ESERVFAIL');
  expect(await health()).not.toContain('cannot open the port');
  expect((await worker.ask('/v1/services')).status).toBe(403);
});
