import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { JOB_WIRE, NAMESPACE_WIRE } from '@steppe/domain';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { NAMESPACES } from '@steppe/state/internal';
import { namespacePolicyOf, usageLimitOf } from '#ingress';
import { putServices } from '../services/service-writes.js';
import { AppRegion, serviceJob, USER } from '../testing/app-region.js';
import { readIngressPolicy } from './ingress-policy.js';
import { selectWithinQuota } from './kept-routes.js';

let region: AppRegion;

beforeEach(async () => {
  region = new AppRegion();
  await region.start();
  await region.state.transact((tx) => {
    for (const name of ['b', INGRESS_JOB.namespace]) tx.put(NAMESPACES, { ...NAMESPACE_WIRE.empty, name });
  });
});
afterEach(() => region.stop());

function serve(quota: object) {
  const settings = { namespaces: ['default', 'b'], terms: [{ namespace: 'default', ...quota }] };
  const meta = { steppe_ingress: JSON.stringify(settings) };
  return region.jobs.register({ ...serviceJob('x', { count: 0 }), ...INGRESS_JOB, meta }, USER);
}

const router = (name: string, rule = `Host(\`${name}.test\`)`) => `traefik.http.routers.${name}.rule=${rule}`;
const routers = (prefix: string, count: number) => Array.from({ length: count }, (_, at) => router(`${prefix}${at}`));
const padding = (bytes: number) => `traefik.x=${'x'.repeat(bytes)}`;

function submit(ID: string, Tags: readonly string[], { job = {}, group = {}, service = {} } = {}) {
  const Tasks = [{ Name: 'app', Driver: 'raw_exec', Config: { command: 'x' }, Resources: { CPU: 10, MemoryMB: 10 } }];
  const Services = [{ Name: ID, Provider: 'nomad', Tags, ...service }];
  const TaskGroups = [{ Name: 'web', Count: 1, Tasks, Services, ...group }];
  return region.jobs.register(
    JOB_WIRE.decode({ ID, Name: ID, Namespace: 'default', Type: 'service', TaskGroups, ...job }, 'Job'),
    USER,
  );
}

const deploy = (id: string, domains: readonly string[], group: object = { Count: 0 }) =>
  submit(
    id,
    domains.map((each) => router(`steppe_${each}`, `Host(\`${each}.test\`)`)),
    { job: { Meta: { steppe_deploy: 'true' } }, group },
  );

/** Without tags, it removes the instance, whose name is like `job-1`. */
function run(id: string, tags?: readonly string[], more: object = {}) {
  const [jobId = ''] = id.split('-');
  const allocation = { id, namespace: 'default', jobId, nodeId: 'n1', clientStatus: 'running' } as const;
  const services = tags === undefined ? [] : [{ id, serviceName: jobId, address: '192.0.2.1', port: 1, tags, ...more }];
  return region.state.transact((tx) => putServices(tx, allocation, services));
}

function routed() {
  const reader = region.state.snapshot();
  const limit = usageLimitOf(namespacePolicyOf(readIngressPolicy(reader).terms, 'default'));
  const { jobs, standIns } = selectWithinQuota(reader, 'default', limit);
  return {
    instances: jobs.flatMap(({ instances }) => Array.from(instances, ({ row }) => row.id)).toSorted(),
    domains: jobs.flatMap(({ domains = [] }) => [...domains]),
    standIns: standIns.map(({ tags }) => tags.slice(1)),
  };
}

describe('a write', () => {
  test('is refused with the usage, the quota and its flag, but not in another namespace', async () => {
    await serve({ domains: 3 });
    await deploy('shop', ['a', 'b']);
    await region.stopJob('shop');
    await expect(submit('blog', [router('x', 'Host("c.test", "d.test")')])).rejects.toThrow(
      'would need 4 domains, and its share is 3. An operator can raise that with `steppe ingress enable -namespace=default -max-domains=4`',
    );
    await submit('blog', routers('x', 9), { job: { Namespace: 'b' } });
    await region.stopJob('shop', true);
    await submit('blog', routers('x', 3));
  });

  test.each([
    ['instances', { group: { Count: 9 } }],
    ['an address', { service: { Address: 'a'.repeat(1_000) } }],
    ['canary tags', { service: { CanaryTags: [padding(2_000)] }, group: { Update: { Canary: 1, MaxParallel: 1 } } }],
  ])('is refused for the size of %s', async (_, more) => {
    await serve({ tagsKib: 1 });
    await expect(submit('a', [router('a')], more)).rejects.toThrow('-max-tags-kib');
    await submit('a', [router('a')]);
  });

  test('counts scaling, and the tags that running instances have', async () => {
    await serve({ tagsKib: 2 });
    await submit('shop', [router('a')]);
    await expect(region.scale(20)).rejects.toThrow('KiB of tags');
    await run('shop-1', [padding(1_700)]);
    await expect(submit('blog', [router('b')])).rejects.toThrow('KiB of tags');
  });

  test('is not limited in a namespace that is not served', async () => {
    await serve({ namespace: INGRESS_JOB.namespace, routes: 3 });
    await submit('shop', routers('a', 5), { job: { Namespace: INGRESS_JOB.namespace } });
  });

  test('may return to the version that serves, beyond the quota', async () => {
    await deploy('shop', ['a', 'b']);
    await deploy('shop', ['a'], { Count: 1, Update: { MaxParallel: 1 } });
    await serve({ domains: 1 });
    await deploy('shop', ['a', 'b']);
  });

  test('can give an app 1,000 domains', async () => {
    const domains = Array.from({ length: 1_001 }, (_, at) => `d${at}`);
    await expect(deploy('shop', domains)).rejects.toThrow('at most 1000 domains');
    await deploy('shop', domains.slice(1));
  });

  test('passes with a warning if it adds nothing to an excess', async () => {
    await submit('shop', routers('a', 5), { group: { Count: 2 } });
    await serve({ routes: 3 });
    expect((await submit('shop', routers('a', 5), { group: { Count: 2 } })).warnings).toContain('needs 6 routes');
    await submit('shop', routers('renamed', 5));
    await submit('shop', routers('a', 5), { group: { Count: 3 } });
    await expect(submit('shop', routers('a', 6))).rejects.toThrow('-max-routes=7');
    expect((await submit('other', ['plain'])).warnings).not.toContain('share');
    await region.stopJob('shop');
  });
});

describe('the excess', () => {
  test('of older jobs is what came last, and a job that cannot fit displaces none', async () => {
    await submit('giant', routers('g', 9));
    await run('giant-1', routers('g', 9));
    await deploy('z', ['a', 'b']);
    await deploy('a', ['c', 'd']);
    await serve({ domains: 3 });
    expect(routed()).toMatchObject({ instances: [], domains: ['a.test', 'b.test', 'c.test'] });
  });

  test('of tags that grow in an older job displaces no newer job', async () => {
    await serve({ routes: 6 });
    for (const id of ['old', 'new']) await submit(id, [router(id)]);
    await run('new-1', [router('new')]);
    for (const at of [1, 2, 3, 4, 5]) await run(`old-${at}`, [router(`old${at}`)]);
    expect(routed().instances).toEqual(['new-1', 'old-1', 'old-2', 'old-3']);
  });

  test('does not take the room of a job during its update', async () => {
    for (const id of ['shop', 'late']) await submit(id, [router(id), padding(500)]);
    await serve({ tagsKib: 1 });
    const tags = [router('shop'), padding(500)];
    await run('late-1', [router('late'), padding(500)]);
    await run('shop-1', tags);
    await run('shop-2', tags, { health: 'pending' });
    expect(routed().instances).toEqual(['shop-1']);
    await run('shop-2', tags);
    await run('shop-1', tags, { health: 'critical' });
    expect(routed().instances).toEqual(['shop-2']);
    await run('shop-1');
    await run('shop-2');
    await run('late-2', [router('late'), padding(500)]);
    expect(routed().instances).toEqual([]);
  });

  test('is the new domain of a rollout, and not the one that serves', async () => {
    await serve({ domains: 1 });
    await deploy('shop', ['old']);
    await deploy('shop', ['new'], { Count: 1, Update: { MaxParallel: 1 } });
    expect(routed().domains).toEqual(['old.test']);
  });
});

describe('what is left out opens nothing:', () => {
  const ADMIN = router('admin', 'Host(`shop.test`) && PathPrefix(`/admin`)');
  const GUARD = [ADMIN, 'traefik.http.routers.admin.middlewares=auth'];
  const AUTH = 'traefik.http.middlewares.auth.basicauth.users=a:b';

  test('a router with middlewares answers 503', async () => {
    await serve({ tagsKib: 4 });
    await run('shop-1', [router('shop')]);
    await run('admin-1', [...GUARD, AUTH, router('other'), padding(5_000)]);
    expect(routed()).toMatchObject({ instances: ['shop-1'], standIns: [[ADMIN]] });
  });

  test('a middleware stays for the routers that use it, also through a chain', async () => {
    await serve({ tagsKib: 4 });
    await run('shop-1', [router('shop'), ADMIN, 'traefik.http.routers.admin.middlewares=all@nomad']);
    const chain = 'traefik.http.middlewares.all.chain.middlewares=auth';
    await run('auth-1', [chain, AUTH, padding(5_000)]);
    expect(routed()).toMatchObject({ instances: ['shop-1'], standIns: [[chain], [AUTH]] });
  });

  const LONG = `Path(\`/${'a'.repeat(1_100)}\`)`;
  const guard = (rule: string) => [router('admin', `${rule} && ${LONG}`), ...GUARD.slice(1)];
  const PRIORITY = 'traefik.http.routers.admin.priority=9';
  const TCP = ['traefik.tcp.routers.db.rule=HostSNI(`shop.test`)', 'traefik.tcp.routers.db.middlewares=ips'];

  test.each([
    ['blocks', [ADMIN, PRIORITY, 'traefik.http.routers.admin.service=noop@internal'], 'blog shop', [[ADMIN, PRIORITY]]],
    ['guards a host that nothing serves', guard('Host(`other.test`)'), 'blog shop', []],
    ['exceeds a quarter of the quota', guard('Host(`shop.test`)'), 'blog', []],
    ['cannot answer 503', TCP, 'blog', []],
    ['negates its host', guard('!Host(`other.test`)'), '', []],
    ['has an alternative without a host', guard('Host(`other.test`) || Method(`GET`)'), '', []],
  ])('a router that %s', async (_, tags, served, standIns) => {
    await serve({ tagsKib: 4 });
    await deploy('app', ['shop']);
    for (const id of ['shop', 'blog']) await run(`${id}-1`, [router(id)]);
    await run('admin-1', [...tags, padding(5_000)]);
    const instances = served.match(/\w+/g)?.map((id) => `${id}-1`) ?? [];
    expect(routed()).toEqual({ instances, standIns, domains: served.includes('shop') ? ['shop.test'] : [] });
  });

  test.each([
    ['a router for any host', [router('all', 'PathPrefix(`/`)')], guard('Host(`other.test`)'), ['blog-1']],
    ['everything, for a large middleware', GUARD, [`${AUTH}${LONG}`], []],
    ['everything, for a TCP middleware', TCP, ['traefik.tcp.middlewares.ips.ipallowlist.sourcerange=::1'], []],
  ])('without a stand-in, it closes %s', async (_, kept, lost, instances) => {
    await serve({ tagsKib: 4 });
    await run('shop-1', kept);
    await run('blog-1', [router('blog')]);
    await run('admin-1', [...lost, padding(5_000)]);
    expect(routed().instances).toEqual(instances);
  });
});
