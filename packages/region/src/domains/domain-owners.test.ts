import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { NAMESPACE_WIRE } from '@steppe/domain';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { NAMESPACES } from '@steppe/state';
import { DOMAIN_OWNERS } from '@steppe/state/internal';
import { putServices } from '../services/service-writes.js';
import { AppRegion, serviceJob, USER } from '../testing/app-region.js';
import { readOwners } from './domain-owners.js';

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
  { count = 0, ...more }: { count?: number; meta?: Record<string, string> } = {},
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
const owner = () => readOwners(region.state.snapshot()).get(DOMAIN)?.id;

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
  await serve([]);
  await serve([]);
  expect(region.state.snapshot().count(DOMAIN_OWNERS)).toBe(0);
});

test('no other spelling of a domain gets an owner of its own', async () => {
  await serve(['default', 'b']);
  await deploy('default/shop');
  await expect(deploy('b/blog', 'SHOP.example.com.')).rejects.toThrow('belongs to');
  await deploy('b/dots', `${DOMAIN}..`);
  await deploy('b/empty', '.');
  expect([...readOwners(region.state.snapshot()).keys()]).toEqual([DOMAIN]);
});
