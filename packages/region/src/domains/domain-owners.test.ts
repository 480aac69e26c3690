import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { DOMAIN_OWNERS, NAMESPACES } from '@steppe/state/internal';
import { putServices } from '../services/service-writes.js';
import { AppRegion, serviceJob, USER } from '../testing/app-region.js';
import { DomainOwners } from './domain-owners.js';
import { OwnerKeeper } from './owner-keeper.js';

const DOMAIN = 'shop.example.com';
const tagOf = (domain: string) => `traefik.http.routers.steppe_x.rule=Host(\`${domain}\`)`;
let region: AppRegion;

beforeEach(async () => {
  region = new AppRegion();
  await region.start();
  await region.state.transact((tx) => {
    for (const name of ['b', INGRESS_JOB.namespace]) tx.put(NAMESPACES, { ...NAMESPACE_WIRE.empty, name });
  });
});
afterEach(() => region.stop());

/** Without instances, a release serves at once. */
function deploy(
  key: string,
  domain = DOMAIN,
  { count = 0, ...more }: { count?: number; id?: string; meta?: Record<string, string> } = {},
) {
  const [namespace = '', id = ''] = key.split('/');
  const task = { Services: [{ Name: id, Provider: 'consul', Tags: [tagOf(domain)] }] };
  return region.jobs.register({ ...serviceJob(domain, { count, crons: [], task }), namespace, id, ...more }, USER);
}
const serve = (namespaces: string[], grants: object[] = []) =>
  region.jobs.register(
    {
      ...serviceJob('x', { count: 0 }),
      ...INGRESS_JOB,
      meta: { steppe_ingress: JSON.stringify({ namespaces, grants }) },
    },
    USER,
  );
const owner = () => new DomainOwners(region.state.snapshot()).ownerOf(DOMAIN)?.id;
const recorded = () =>
  region.state
    .snapshot()
    .rows(DOMAIN_OWNERS)
    .map(({ domain }) => domain);

async function keepOwners(meanwhile?: () => Promise<void>): Promise<void> {
  const keeper = new OwnerKeeper(region);
  await keeper.start();
  await meanwhile?.();
  await region.settle();
  await keeper.stop();
}

test('an older app does not take a domain when its namespace is enabled, but when the owner is gone', async () => {
  await serve(['default']);
  await deploy('b/early');
  await deploy('default/shop');
  await serve(['default', 'b']);
  await region.stopJob('shop');
  await region.collect();
  expect(owner()).toBe('shop');
  await region.stopJob('shop', true);
  expect(owner()).toBe('early');
});

test('other apps are refused, and other jobs are warned', async () => {
  await serve(['default', 'b']);
  await deploy('default/shop');
  await expect(deploy('default/blog')).rejects.toThrow('belongs to the app "shop"');
  await expect(deploy('b/blog')).rejects.toThrow('belongs to an app of another namespace');
  expect((await deploy('b/job', DOMAIN, { meta: {} })).warnings).toContain('ingress allow');
  expect((await deploy('default/job', DOMAIN, { meta: {} })).warnings).not.toContain('ingress allow');
});

test('an app does not take a host that a job of another namespace serves', async () => {
  await serve(['default', 'b']);
  const allocation = { id: 'x', namespace: 'b', jobId: 'job', nodeId: 'n1', clientStatus: 'running' } as const;
  await region.state.transact((tx) =>
    putServices(tx, allocation, [
      { id: 's', serviceName: 'web', address: '192.0.2.1', port: 1, tags: [tagOf(DOMAIN)] },
    ]),
  );
  await expect(deploy('default/shop')).rejects.toThrow('belongs to a job of another namespace');
});

test('a domain changes hands only once a rollout has succeeded, and stays without the grant', async () => {
  await serve(['default', 'b'], [{ domain: DOMAIN, namespace: 'default', app: 'shop' }]);
  await deploy('b/old');
  await deploy('default/shop', DOMAIN, { count: 1 });
  expect(owner()).toBe('old');
  await region.finish();
  await serve(['default', 'b']);
  await deploy('default/shop', 'new.example.com', { count: 1 });
  expect(owner()).toBe('shop');
  await region.finish();
  expect(owner()).toBe('old');
});

test('no other spelling of a domain gets an owner of its own', async () => {
  await serve(['default', 'b']);
  await deploy('default/shop');
  await expect(deploy('b/blog', 'SHOP.example.com.')).rejects.toThrow('belongs to');
  await deploy('b/dots', `${DOMAIN}..`);
  await deploy('b/empty', '.');
  await keepOwners();
  expect(recorded()).toEqual([DOMAIN]);
});

test('stale owners cost a writer nothing, and the leader deletes them in batches', async () => {
  await serve(['default', 'b']);
  await region.state.transact((tx) => {
    for (let at = 0; at < 1_200; at += 1) tx.put(DOMAIN_OWNERS, { domain: `d${at}.test`, namespace: 'b', id: 'gone' });
  });
  const sizes: number[] = [];
  region.state.onDidCommit((commit) => sizes.push(commit?.mutations.length ?? 0));
  await deploy('default/shop');
  await serve(['default']);
  expect(Math.max(...sizes)).toBeLessThan(20);
  await keepOwners();
  expect(recorded()).toEqual([DOMAIN]);
  expect(Math.max(...sizes)).toBeLessThan(520);
});

test('the leader follows apps and the ingress', async () => {
  await serve(['default']);
  await keepOwners(async () => {
    await deploy('default/shop');
    await deploy('default/blog', 'blog.test');
    await region.stopJob('blog', true);
    expect(recorded()).toEqual([DOMAIN]);
    await serve([]);
  });
  expect(recorded()).toEqual([]);
});

test('enabling a namespace takes no domain from one that was enabled earlier', async () => {
  await serve([]);
  await deploy('b/early');
  await deploy('default/shop');
  await serve(['default']);
  await serve(['default', 'b']);
  expect(owner()).toBe('shop');
});

test('a namespace that is not served holds no domain, and neither it nor one with a grant is warned', async () => {
  await serve(['default']);
  await deploy('b/early');
  const allocation = { id: 'x', namespace: 'b', jobId: 'job', nodeId: 'n1', clientStatus: 'running' } as const;
  const service = { id: 's', serviceName: 'web', address: '192.0.2.1', port: 1, tags: [tagOf(DOMAIN)] };
  await region.state.transact((tx) => putServices(tx, allocation, [service]));
  await deploy('default/shop');
  await expect(deploy('default/a', DOMAIN, { id: 'a;b' })).rejects.toThrow(`-app='a;b' ${DOMAIN}`);
  expect((await deploy('b/job', DOMAIN, { meta: {} })).warnings).not.toContain('ingress allow');
  await serve(['default', 'b'], [{ domain: DOMAIN, namespace: 'b' }]);
  expect((await deploy('b/job', DOMAIN, { meta: {} })).warnings).not.toContain('ingress allow');
});
