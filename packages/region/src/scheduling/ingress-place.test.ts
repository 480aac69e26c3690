import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { Allocation, Plan } from '@steppe/domain';
import { evaluatePlan } from '@steppe/scheduler/internal';
import { HOST_VOLUMES } from '@steppe/state/internal';
import { InProcessThread } from '../testing/in-process-thread.js';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { decodeVolume } from '../volumes/host-volumes.js';

const INGRESS = 'steppe-ingress';
const PORT = { Label: 'http', Value: 80 };
const ON_PORT = { Networks: [{ ReservedPorts: [PORT] }] };
const needing = (Resources: object) => ({ Tasks: [{ Name: 'main', Driver: 'raw_exec', Resources }] });
const WHOLE_NODE = needing({ CPU: 100, MemoryMB: 8_000 });

let region: RegionFixture;
afterEach(() => region.stop());

async function runIngress(Namespace = INGRESS, changes: object = {}, ports: object = ON_PORT): Promise<Allocation> {
  const volume = decodeVolume({ ID: 'v', Name: 'certificates', Namespace, NodeID: 'n1' });
  if (!('Stop' in changes))
    await region.state.transact((tx) => tx.put(HOST_VOLUMES, { ...volume, step: 'keep', problem: '' }));
  const Volumes = { certificates: { Name: 'certificates', Type: 'host', Source: 'certificates' } };
  await region.run({ ID: INGRESS, Namespace, Priority: 80, ...changes }, { ...ports, Volumes });
  await region.settle();
  return region.allocations(INGRESS, Namespace)[0] as Allocation;
}

async function runRival(group: object): Promise<void> {
  await region.run({ Type: 'system', Priority: 100 }, group);
  await region.settle();
}

const rivalNodes = (): readonly string[] =>
  region
    .live()
    .map(({ nodeId }) => nodeId)
    .toSorted();

describe.each([false, true])('with threads: %s', (hasThreads) => {
  beforeEach(async () => {
    region = new RegionFixture(hasThreads ? { threads: () => new InProcessThread() } : {});
    await region.start();
    const networks = ['10.0.0.1', '10.0.0.2'].map((ip) => ({ device: 'eth0', ip, cidr: `${ip}/32`, mbits: 1 }));
    const resources = {
      cpuShares: 4_000,
      totalCores: 4,
      memoryMb: 8_192,
      diskMb: 100_000,
      networks,
      minDynamicPort: 80,
      maxDynamicPort: 80,
    };
    await region.addNode('n1', { resources, hostVolumes: { certificates: { path: '/c', readOnly: false } } });
    await region.addNode('n2', { resources });
  });

  test.each([
    ['its port, on any address', ON_PORT],
    ['a share of its port', { Networks: [{ ReservedPorts: [{ ...PORT, IgnoreCollision: true }] }] }],
    ['its port as a dynamic one', { Networks: [{ DynamicPorts: [{ Label: 'http' }] }] }],
    ['its port for a task', needing(ON_PORT)],
    ['its memory', WHOLE_NODE],
  ])('until the ingress is stopped, no job gets %s', async (_, group) => {
    const first = await runIngress();
    await runRival(group);
    expect([region.allocation(first.id)?.desiredStatus, rivalNodes()]).toEqual(['run', ['n2']]);
    await region.report(first, 'failed');
    await region.settle();
    expect([region.allocations(INGRESS, INGRESS).length, rivalNodes()]).toEqual([1, ['n2']]);
    expect(region.evaluations().filter(({ status }) => status === 'failed')).toEqual([]);
    await runIngress(INGRESS, { Stop: true });
    expect(rivalNodes()).toEqual(['n1', 'n2']);
  });

  test('the ingress shares its dynamic port with nobody, on any address', async () => {
    const dynamic = { Networks: [{ DynamicPorts: [{ Label: 'issuer' }] }] };
    await runIngress(INGRESS, {}, dynamic);
    await runRival(ON_PORT);
    expect(rivalNodes()).toEqual(['n2']);
  });

  test('the ingress gets no dynamic port that a job has on another address', async () => {
    await runRival(ON_PORT);
    expect(await runIngress(INGRESS, {}, { Networks: [{ DynamicPorts: [{ Label: 'issuer' }] }] })).toBeUndefined();
  });

  test('its node is told to expect the ingress until that is stopped', async () => {
    const query = { minIndex: 0, maxWaitMs: 0, signal: new AbortController().signal };
    const told = () =>
      Promise.all(
        ['n1', 'n2'].map(async (id) => (await region.assigned.indexes({ id, secret: NODE_SECRET }, query)).hasIngress),
      );
    await region.report(await runIngress(), 'failed');
    expect(await told()).toEqual([true, undefined]);
    await runIngress(INGRESS, { Stop: true });
    expect(await told()).toEqual([undefined, undefined]);
  });

  test('a copy of the ingress in another namespace is not protected', async () => {
    const { id } = await runIngress('default');
    await runRival(WHOLE_NODE);
    expect(region.allocation(id)?.desiredStatus).toBe('evict');
  });

  test.each([
    [ON_PORT, 'port 80 is kept for the ingress'],
    [WHOLE_NODE, 'memory'],
  ])('the leader rejects a plan that ignores the ingress (%#)', async (group, reason) => {
    const ingress = await runIngress();
    await runRival(group);
    const nodeAllocation = { n1: [{ ...(region.live()[0] as Allocation), id: 'new', nodeId: 'n1' }] };
    const nodePreemptions = { n1: [{ allocationId: ingress.id, desiredDescription: '', preemptedBy: 'new' }] };
    const plan: Plan = {
      job: { namespace: 'default', id: 'web' },
      nodeUpdate: {},
      nodeAllocation,
      nodePreemptions,
      evalId: '',
      evalToken: '',
      priority: 100,
      snapshotIndex: 0,
      allAtOnce: false,
    };
    const refusal = () => evaluatePlan(region.store.state(), plan).refusals.get('n1');
    expect(refusal()).toBe('the ingress cannot be evicted');
    await region.report(ingress, 'failed');
    expect(refusal()).toBe(reason);
  });
});
