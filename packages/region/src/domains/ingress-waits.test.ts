import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { JOB_WIRE, type Allocation } from '@steppe/domain';
import { ALLOCATION_WIRE, INGRESS_JOB, SERVICE_REGISTRATION_WIRE } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS } from '@steppe/state';
import { ALLOCATIONS, SERVICE_INSTANCES } from '@steppe/state/internal';
import { Secret } from '@steppe/values';
import { RegionFixture } from '../testing/region-fixture.js';
import { IngressWaits, ROUTED_INSTANCES } from './ingress-waits.js';

let region: RegionFixture;
let waits: IngressWaits;
let caller: AbortController;
/** The answer of each ingress. One without an entry is unreachable. */
let applied: Map<string, number | null>;
let questions: number;

const write = async (work: Parameters<RegionFixture['state']['transact']>[0]) =>
  (await region.state.transact(work)).index;
const place = (id: string, fields: Partial<Allocation>) =>
  write((tx) =>
    tx.put(ALLOCATIONS, {
      ...ALLOCATION_WIRE.empty,
      id,
      nodeId: 'n1',
      clientStatus: 'running',
      ...fields,
      jobModifyIndex: 0,
    }),
  );
const placeIngress = (id: string, fields: Partial<Allocation> = {}) =>
  place(id, { namespace: INGRESS_JOB.namespace, jobId: INGRESS_JOB.id, ...fields });
const serve = (namespaces: readonly string[]) =>
  write((tx) => {
    const meta = { steppe_ingress: JSON.stringify({ namespaces }) };
    tx.put(JOB_VERSIONS, { ...JOB_WIRE.decode({}, 'Job'), ...INGRESS_JOB, meta });
    tx.put(JOBS, { ...INGRESS_JOB, version: 0, status: 'running' });
  });
const register = (id: string, allocId: string, tags = ['traefik.enable=true']) =>
  write((tx) => {
    const row = { id, namespace: 'shop', jobId: 'job', serviceName: 'web', allocId, tags, isDeleted: false };
    tx.put(SERVICE_INSTANCES, { ...SERVICE_REGISTRATION_WIRE.empty, ...row });
  });
const withdraw = () => write((tx) => tx.delete(SERVICE_INSTANCES, 'web'));

/** Starts a wait, and returns a function that tells whether it is over a second later. */
function wait({ kept = [] as string[], node = 'n1' } = {}): () => Promise<boolean> {
  let isOver = false;
  waits.untilDropped({ id: node, secret: new Secret('node-secret') }, { allocId: 'old', kept }, caller.signal).then(
    () => (isOver = true),
    () => undefined,
  );
  return () => region.clock.advance(1_000).then(() => isOver);
}

beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1');
  [caller, applied, questions] = [new AbortController(), new Map(), 0];
  const readAppliedIndex = async ({ id }: Allocation) => {
    questions += 1;
    const index = applied.get(id);
    return index === undefined ? Promise.reject(new Error('it is not connected to a server')) : index;
  };
  waits = new IngressWaits({ state: region.state, clock: region.clock, readAppliedIndex });
  await serve(['shop']);
  await placeIngress('first');
  await place('old', { namespace: 'shop', jobId: 'job' });
  applied.set('first', await register('web', 'old'));
});
afterEach(() => {
  caller.abort();
  return region.stop();
});

test('waits for the withdrawal, and then until every ingress has applied it, also one that is being stopped', async () => {
  await placeIngress('second', { desiredStatus: 'stop' });
  applied.set('second', region.state.index);
  const isOver = wait();
  expect(await isOver()).toBe(false);
  const index = await withdraw();
  applied.set('first', index);
  expect(await isOver()).toBe(false);
  applied.set('second', index);
  expect(await isOver()).toBe(true);
});

test('does not wait for the withdrawal of an instance that the allocation keeps', async () => {
  await register('admin', 'old');
  applied.set('first', await withdraw());
  expect(await wait({ kept: ['admin'] })()).toBe(true);
});

test('waits for a successor that came before the call, but not for later changes', async () => {
  applied.set('first', await withdraw());
  const index = await register('successor', 'new');
  const isOver = wait();
  expect(await isOver()).toBe(false);
  await register('later', 'other');
  expect(await isOver()).toBe(false);
  applied.set('first', index);
  expect(await isOver()).toBe(true);
});

test('does not wait for a change that makes no new route table', async () => {
  const read = region.state.waitBeyond({ ...ROUTED_INSTANCES, namespace: 'shop' }, region.state.index, {
    timeoutMs: 1_000,
  });
  applied.set('first', await withdraw());
  expect(await read).toBe(true);
  await register('database', 'other', []);
  expect(await wait()()).toBe(true);
});

test.each<[string, () => unknown]>([
  ['has ended', () => placeIngress('first', { clientStatus: 'complete' })],
  ['is lost', () => placeIngress('first', { clientStatus: 'lost' })],
  ['no longer serves the namespace', () => serve(['blog'])],
  ['turns out to be unable to tell', () => applied.set('first', null)],
])('waits for an ingress that does not answer until it %s', async (_, change) => {
  applied.clear();
  await withdraw();
  const isOver = wait();
  expect(await isOver()).toBe(false);
  await change();
  expect(await isOver()).toBe(true);
});

test('asks the ingress as often for many callers as for one, and not after they have gone', async () => {
  await wait()();
  const forOne = questions;
  for (let count = 0; count < 20; count += 1) wait();
  await region.clock.advance(1_000);
  expect(questions).toBe(2 * forOne);
  caller.abort();
  await region.clock.advance(1_000);
  expect(questions).toBeLessThanOrEqual(2 * forOne + 1);
});

test('does no work for a node that lacks its secret, or the allocation', async () => {
  const impostor = { id: 'n1', secret: new Secret('wrong') };
  const call = waits.untilDropped(impostor, { allocId: 'missing', kept: [] }, caller.signal);
  await expect(call).rejects.toMatchObject({ code: 'NODE_SECRET_MISMATCH' });
  await region.addNode('n2');
  expect([await wait({ node: 'n2' })(), questions]).toEqual([true, 0]);
});
