import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { TASK_STATE_WIRE, type Allocation, type AllocReport, type ReportedService } from '@steppe/domain';
import type { StateStore } from '@steppe/state';
import { HOST_VOLUMES, SERVICE_INSTANCES } from '@steppe/state/internal';
import { SteppeError } from '@steppe/values';
import { NODE_SECRET, RegionFixture } from '../testing/region-fixture.js';
import { decodeVolume } from '../volumes/host-volumes.js';
import { AllocReports } from './alloc-reports.js';

let region: RegionFixture;
let allocation: Allocation;
let sibling: Allocation;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.addNode('n1', { attributes: { 'nomad.version': '2.0.6', 'nomad.service_discovery': 'true' } });
  const Services = ['web', 'shard-${NOMAD_ALLOC_INDEX}-db'].map((Name) => ({ Name, Provider: 'nomad' }));
  await region.run({}, { Count: 2, Services });
  await region.settle();
  [allocation, sibling] = region.allocations() as [Allocation, Allocation];
});
afterEach(() => region.stop());

const running = ({ id }: Allocation, rest: object = {}): AllocReport => ({
  id,
  clientStatus: 'running',
  clientDescription: '',
  taskStates: {},
  ...rest,
});

async function send(reports: readonly AllocReport[], nodeId = 'n1', receiver = region.reports): Promise<void> {
  const stored = receiver.report({ id: nodeId, secret: NODE_SECRET }, reports);
  await region.clock.advance(50);
  await stored;
}

function service(serviceName: string, owner = allocation): ReportedService {
  return { id: `_nomad-task-${owner.id}-${serviceName}`, serviceName, tags: [], address: '10.0.0.1', port: 80 };
}

const serviceNames = (): readonly string[] =>
  region.state
    .snapshot()
    .rows(SERVICE_INSTANCES)
    .map(({ serviceName }) => serviceName);

test('a report changes the status of an allocation and nothing that servers own', async () => {
  const foreign = { namespace: 'b', jobId: 'bank', nodeId: 'n2', desiredStatus: 'stop', deploymentStatus: {} };
  await send([running(allocation, foreign)]);
  expect(region.allocation(allocation.id)).toEqual({
    ...allocation,
    clientStatus: 'running',
    modifyIndex: expect.any(Number),
    modifyTimeMs: expect.any(Number),
  });
});

test('a repeated report causes no commit, unless its services differ', async () => {
  const events = [{ type: 'Started', timeMs: 5, message: '', displayMessage: '', details: { b: '1', a: '2' } }];
  const taskStates = { main: { ...TASK_STATE_WIRE.empty, state: 'running', startedAtMs: 5, events } };
  const report = (name: string) => running(allocation, { taskStates, services: [service(name)] });
  await send([report('web')]);
  const { index } = region.state;
  await send([report('web')]);
  expect(region.state.index).toBe(index);
  await send([report('shard-0-db')]);
  expect(serviceNames()).toEqual(['shard-0-db']);
});

test('a repeated report corrects a time that lies in the future', async () => {
  const wrongClock = jest.spyOn(region.clock, 'now').mockReturnValue(region.clock.now() + 86_400_000);
  await send([running(allocation)]);
  wrongClock.mockRestore();
  await send([running(allocation)]);
  expect(region.allocation(allocation.id)?.modifyTimeMs).toBeLessThanOrEqual(region.clock.now());
});

test('a node cannot report the allocation of another node', async () => {
  await region.addNode('n2');
  await send([running(allocation)], 'n2');
  expect(region.allocation(allocation.id)).toEqual(allocation);
});

test('an allocation that has ended cannot be revived to obtain its tokens', async () => {
  await region.report(allocation, 'complete');
  await send([running(allocation)]);
  expect(region.allocation(allocation.id)?.clientStatus).toBe('complete');
});

test.each([
  ['declared names', () => [service('web'), service('shard-0-db')], ['shard-0-db', 'web']],
  ['undeclared names', () => [service('bank'), service('shard-0'), service('web')], ['web']],
  ['more instances than declared', () => [0, 1, 2].map((n) => service(`shard-${n}-db`)), ['shard-0-db', 'shard-1-db']],
  ['the id of another allocation', () => [service('web', sibling)], []],
  ['a name that is no valid key', () => [{ ...service('web'), serviceName: 'shard-\0-db' }], []],
  ['oversized tags', () => [{ ...service('web'), tags: ['x'.repeat(300_000)] }], []],
])('a node registers only the services that the job declares: %s', async (_, services, expected) => {
  await send([running(allocation, { services: services() })]);
  expect(serviceNames()).toEqual(expected);
  expect(region.allocation(allocation.id)?.clientStatus).toBe('running');
});

test('a report that exceeds the limit of the engine is reduced to its status, and does not fail others', async () => {
  const { clock, random, logger } = region;
  const transact: StateStore['transact'] = (change) =>
    region.state.transact((tx) => {
      const result = change(tx);
      if (tx.get(SERVICE_INSTANCES, service('web').id) === undefined) return result;
      throw new SteppeError({ code: 'STATE_TRANSACTION_TOO_LARGE' }, 'too large');
    });
  const state = { snapshot: () => region.state.snapshot(), transact } as StateStore;
  const reports = [allocation, sibling].map((each) => running(each, { services: [service('web', each)] }));
  await send(reports, 'n1', new AllocReports({ state, clock, random, logger }));
  expect(region.allocations().map(({ clientStatus }) => clientStatus)).toEqual(['running', 'running']);
  expect(serviceNames()).toEqual(['web']);
  expect(logger.messages('warn')).toContain('storing only the status of an allocation');
});

test('a registration sets no field that servers own, and claims no volume of another node', async () => {
  const volume = decodeVolume({ ID: 'v1', Name: 'data', Namespace: 'default', NodeID: 'n2' });
  await region.state.transact((tx) => tx.put(HOST_VOLUMES, { ...volume, step: 'keep', problem: '' }));
  const before = region.node('n1');
  const created = { id: 'v1', namespace: 'default', requestedCapabilities: [] };
  const foreign = { status: 'down', schedulingEligibility: 'ineligible', drain: {}, events: [1], createIndex: 1 };
  await region.register('n1', {
    ...foreign,
    attributes: before?.attributes ?? {},
    hostVolumes: { data: { path: '/srv', readOnly: false, created } },
  });
  expect(region.node('n1')).toEqual({
    ...before,
    hostVolumes: {},
    modifyIndex: expect.any(Number),
    statusUpdatedAt: expect.any(Number),
  });
});
