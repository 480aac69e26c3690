import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { JOB_WIRE } from '@steppe/domain';
import {
  ALLOCATION_WIRE,
  INGRESS_JOB,
  OUTER_ADDRESS_ATTRIBUTE,
  SERVICE_REGISTRATION_WIRE,
} from '@steppe/domain/internal';
import { RegionFixture } from '@steppe/region/testing';
import { JOB_VERSIONS, JOBS } from '@steppe/state';
import { ALLOCATIONS, APPS, NODES, SERVICE_INSTANCES, VARIABLES } from '@steppe/state/internal';
import { certificatePath, ISSUED_PREFIX, OWN_PREFIX } from '@steppe/ingress/internal';
import { IngressShapes } from './ingress-shapes.js';

let region: RegionFixture;
let shapes: IngressShapes;

beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  shapes = new IngressShapes(region.state);
  await serve();
});
afterEach(() => region.stop());

const serve = (terms: readonly object[] = []) =>
  region.state.transact((tx) => {
    const meta = { steppe_ingress: JSON.stringify({ namespaces: ['a', 'b'], terms }) };
    tx.put(JOB_VERSIONS, {
      ...JOB_WIRE.decode({ TaskGroups: [{ Tasks: [{ Name: 'controller' }] }] }, 'Job'),
      ...INGRESS_JOB,
      meta,
    });
    tx.put(JOBS, { ...INGRESS_JOB, version: 0, status: 'running' });
  });

const rule = (host: string) => `traefik.http.routers.steppe_${host}.rule=Host(\`${host}.test\`)`;

const deploy = (namespace: string, id: string, Tags: readonly string[]) =>
  region.state.transact((tx) => {
    const TaskGroups = [{ Name: 'web', Count: 0, Services: [{ Name: id, Tags }] }];
    const job = { ID: id, Namespace: namespace, Type: 'service', Meta: { steppe_deploy: 'true' }, TaskGroups };
    tx.put(JOB_VERSIONS, JOB_WIRE.decode(job, 'Job'));
    tx.put(JOBS, { namespace, id, version: 0, status: 'running' });
    const record = {
      keepStopped: false,
      releases: [],
      cronTasks: [],
      initialValues: {},
      volumes: [],
      succeededSteps: [],
    };
    tx.put(APPS, { namespace, id, ...record });
  });

const run = (namespace: string, jobId: string, tags: readonly string[]) =>
  region.state.transact((tx) => {
    const row = {
      id: jobId,
      namespace,
      jobId,
      serviceName: jobId,
      allocId: jobId,
      nodeId: 'n1',
      address: '192.0.2.1',
      tags,
    };
    tx.put(SERVICE_INSTANCES, { ...SERVICE_REGISTRATION_WIRE.empty, ...row, isDeleted: false });
  });

const encoded = () => shapes.encodeRoutes(() => true, false) as { readonly Services: readonly object[] };
const routes = (): unknown => JSON.parse(JSON.stringify(encoded()));

test('a namespace is encoded again only after its own changes, and those of its nodes', async () => {
  await run('a', 'web', [rule('web')]);
  const [before] = encoded().Services;
  await run('b', 'other', [rule('other')]);
  await deploy('b', 'app', [rule('app')]);
  expect(encoded().Services[0]).toBe(before);
  await region.state.transact((tx) => tx.delete(NODES, 'n1'));
  expect(routes()).toMatchObject({ Services: [{ Instances: [{ Health: 'unreachable' }] }, { Name: 'other' }] });
});

test('an instance gets the outer address of its node when the node of the ingress moves to another network', async () => {
  const attributes = { 'unique.network.ip-address': '192.0.2.1', [OUTER_ADDRESS_ATTRIBUTE]: '198.51.100.1' };
  await region.addNode('n1', { attributes });
  await region.addNode('n2');
  const ingress = { id: 'i', namespace: INGRESS_JOB.namespace, jobId: INGRESS_JOB.id, nodeId: 'n2' };
  await region.state.transact((tx) =>
    tx.put(ALLOCATIONS, { ...ALLOCATION_WIRE.empty, ...ingress, jobModifyIndex: 0, clientStatus: 'running' }),
  );
  await run('a', 'web', [rule('web')]);
  expect(routes()).toMatchObject({ Services: [{ Instances: [{ Address: '192.0.2.1' }] }] });
  await region.addNode('n2', {
    httpAddress: '203.0.113.2:4646',
    attributes: { [OUTER_ADDRESS_ATTRIBUTE]: '203.0.113.2' },
  });
  expect(routes()).toMatchObject({ Services: [{ Instances: [{ Address: '198.51.100.1' }] }] });
  expect(shapes.encodeRoutes(() => true, true)).toMatchObject({ NodeAddresses: ['198.51.100.1', '203.0.113.2'] });
});

test('an app gets a domain when its owner in another namespace is gone', async () => {
  await deploy('a', 'first', [rule('shop')]);
  await deploy('b', 'second', [rule('shop')]);
  expect(routes()).toMatchObject({ Apps: [{ Domains: ['shop.test'] }, { Domains: [] }] });
  expect(shapes.encodeIngress((name) => name === 'b')).toMatchObject({ Domains: [{ App: 'second', Taken: true }] });
  await region.state.transact((tx) => tx.delete(APPS, 'a/first'));
  expect(routes()).toMatchObject({ Apps: [{ Name: 'second', Domains: ['shop.test'] }] });
  expect(shapes.encodeIngress((name) => name === 'b')).toMatchObject({ Domains: [{ Taken: false }] });
});

test('a namespace learns what is left out, until its quota is raised', async () => {
  await deploy('a', 'app', [rule('one'), rule('two')]);
  await run('a', 'web', [rule('web')]);
  await run('b', 'other', [rule('x'), rule('y')]);
  await serve([{ namespace: 'a', domains: 1 }]);
  expect(routes()).toMatchObject({ Apps: [{ Domains: ['one.test'] }], Services: [{ Name: 'other' }] });
  const LeftOut = [
    { Job: 'app', Name: 'app', Domains: 1, Instances: 0 },
    { Job: 'web', Name: 'web', Domains: 0, Instances: 1 },
  ];
  expect(shapes.encodeIngress((name) => name === 'a')).toMatchObject({
    Shares: [{ Namespace: 'a', Use: { Domains: 3 }, Limit: { Domains: 1 }, LeftOut }],
  });
  await serve([{ namespace: 'a', domains: 3 }]);
  expect(shapes.encodeIngress(() => true)).toMatchObject({ Shares: [{ LeftOut: [] }, { LeftOut: [] }] });
});

test('the instances of an app do not repeat its many domains', async () => {
  const tags = [...Array.from({ length: 1_000 }, (_, at) => rule(`d${at}`)), 'own'];
  await deploy('a', 'app', tags);
  await run('a', 'app', tags);
  expect(routes()).toMatchObject({
    Apps: [{ Domains: { length: 1_000 }, Instances: [{ Tags: [...tags.slice(0, 32), 'own'] }] }],
  });
});

test.each([
  ['passing', ['critical', 'passing']],
  ['critical', ['warning', 'critical']],
  ['warning', ['warning', 'warning']],
] as const)('a slow instance beside one that is %s', async (health, expected) => {
  await deploy('a', 'app', [rule('app')]);
  await run('a', 'app', [rule('app')]);
  await region.state.transact((tx) => {
    const [row] = tx.rows(SERVICE_INSTANCES);
    tx.put(SERVICE_INSTANCES, { ...row!, health: 'warning' });
    tx.put(SERVICE_INSTANCES, { ...row!, id: 'other', health });
  });
  expect(routes()).toMatchObject({ Apps: [{ Instances: expected.map((Health) => ({ Health })) }] });
});

test('domains without a certificate are named, unless one of the user may cover them', async () => {
  const store = (path: string) =>
    region.state.transact((tx) => {
      const times = { createTimeMs: 0, modifyTimeMs: 0, delayedUntilMs: 0 };
      tx.put(VARIABLES, { namespace: INGRESS_JOB.namespace, path, valueIndex: 0, keyId: '', sealed: '', ...times });
    });
  await deploy('a', 'app', [rule('one'), rule('two')]);
  await store(certificatePath(ISSUED_PREFIX, ['one.test']));
  expect(shapes.encodeIngress(() => true)).toMatchObject({ Uncertified: ['two.test'] });
  await store(certificatePath(OWN_PREFIX, ['*.test']));
  expect(shapes.encodeIngress(() => true)).not.toHaveProperty('Uncertified');
});
