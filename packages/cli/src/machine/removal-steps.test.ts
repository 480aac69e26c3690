import { afterEach, expect, jest, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { DrainMonitor } from '../node/drain-monitor.js';
import type { CliIo } from '../shared/cli-io.js';
import type { RegionMachine } from './inventory.js';
import { planOf, runPlan, type Machine } from './machines.js';
import { removalSteps } from './removal-steps.js';

const NODE = { client: { id: 'n', state: 'ready' } };

afterEach(() => void jest.restoreAllMocks());

function planRemoval(target: object, { isDraining = false, isInterrupted = false, isReached = false } = {}) {
  const writes: unknown[][] = [];
  const record = async (...call: unknown[]): Promise<void> => void writes.push(call);
  const client = { get: async () => ({ Drain: isDraining, Servers: [] }), put: record, delete: record };
  const io = {
    onInterrupt: (listener: () => void) => {
      if (isInterrupted) listener();
      return () => undefined;
    },
  } as CliIo;
  const machine = { facts: { server: {}, current: 'v1' }, shell: { run: record } } as unknown as Machine;
  jest.spyOn(DrainMonitor.prototype, 'run').mockResolvedValue(undefined);
  const steps = removalSteps({
    target: { name: 'a', ...target } as RegionMachine,
    machine: isReached ? machine : undefined,
    succession: { before: [], after: [] },
    client: client as unknown as ApiClient,
    io,
  });
  return { steps, writes };
}

test('a drain gives all allocations an hour, unless one is under way', async () => {
  const [fresh, draining] = [planRemoval(NODE), planRemoval(NODE, { isDraining: true })];
  for (const { steps } of [fresh, draining]) await steps[0]?.run();
  expect(fresh.writes.map(([, , body]) => body)).toEqual([
    { NodeID: 'n', DrainSpec: { Deadline: 3_600e9, IgnoreSystemJobs: false } },
  ]);
  expect(draining.writes).toEqual([]);
});

test('an interrupted drain ends the removal before the eviction', async () => {
  const { steps, writes } = planRemoval(NODE, { isInterrupted: true });
  await expect(planOf('', steps).apply()).rejects.toThrow('The drain goes on');
  expect(writes.map(([path]) => path)).toEqual(['/v1/node/{id}/drain']);
});

test('the mark that keeps a lost server out is not deleted with its record', async () => {
  const server = { id: 's', state: 'down', member: '' };
  const { steps, writes } = planRemoval({ server, client: { id: 'n', state: 'evicted' }, record: { ServerID: 's' } });
  await planOf('', steps).apply();
  expect(writes).toEqual([['/v1/steppe/machines', {}, { Name: 'a', ServerID: 's', NodeID: 'n', Removed: true }]]);
});

test('a working server leaves by itself, and its record is deleted last', async () => {
  const target = { server: { id: 's', state: 'ready', member: 'a.global' }, record: { ServerID: 's' } };
  const { steps, writes } = planRemoval(target, { isReached: true });
  await planOf('', steps).apply();
  expect(writes.map((call) => call.slice(0, 2))).toEqual([
    ['finish `steppe leave`', expect.stringMatching(/^set -- .*leave.*-role=server.*-uninstall'?$/m)],
    ['/v1/agent/force-leave', { node: 'a.global' }],
    ['/v1/steppe/machine/{id}', { id: 's' }],
  ]);
});

test('with -yes, a terminal is not asked', async () => {
  const apply = jest.fn(async () => undefined);
  const io = { isInputTerminal: true, writeOut: () => undefined } as unknown as CliIo;
  await runPlan({ text: '', apply }, { flags: { yes: true }, io }, { ask: async () => 'n' } as never);
  expect(apply).toHaveBeenCalledTimes(1);
});
