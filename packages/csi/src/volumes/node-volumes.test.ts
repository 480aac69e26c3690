import { beforeEach, expect, test } from '@jest/globals';
import { SimulatedMachine, type Fault, type SimulatedAlloc } from '../testing/simulated-machine.js';

const { signal } = new AbortController();
let machine: SimulatedMachine;

beforeEach(() => {
  machine = new SimulatedMachine();
  return machine.restart();
});

const settle = (): Promise<void> => machine.clock.advance(1_000);

function inject(step: string, fault: Fault): void {
  machine.fault = (each) => (each === step ? fault : undefined);
}

async function run(readOnly = false): Promise<SimulatedAlloc> {
  const alloc = machine.place('data', { readOnly });
  await settle();
  return alloc;
}

test('stages for the first user, and unstages after the last', async () => {
  for (const alloc of [await run(), await run(true)]) machine.end(alloc);
  await settle();
  expect(machine.calls).toEqual(['stage', 'publish', 'publish', 'unpublish', 'unpublish', 'unstage']);
});

test('mounts 100 volumes in the time of one', async () => {
  const allocs = Array.from({ length: 100 }, (_, i) => machine.place(`v${i}`));
  await machine.clock.advance(100);
  expect(allocs.filter(({ mount }) => mount === undefined)).toEqual([]);
});

test('restarts a task after a restart of the agent without server and plugin, but not after a reboot', async () => {
  const alloc = await run();
  inject('claim', 'UNAVAILABLE');
  machine.setPlugin(false);
  await machine.restart();
  machine.restartTask(alloc);
  await settle();
  expect(alloc.mount).toBeDefined();

  await machine.restart({ reboot: true });
  await settle();
  expect([alloc.mount, alloc.waits[0]]).toEqual([undefined, 'no server has answered the claim: claim failed']);
});

test('waits for a plugin without a deadline, and continues as soon as it returns', async () => {
  machine.setPlugin(false);
  const alloc = await run();
  await machine.clock.advance(600_000);
  expect(alloc.waits.at(-1)).toBe('CSI plugin "dir" is not running on the node');
  machine.setPlugin(true);
  await machine.clock.advance(120);
  expect(alloc.mount).toBeDefined();
});

test.each([
  ['INVALID_ARGUMENT', 0, 'publish: INVALID_ARGUMENT: injected'],
  ['UNAVAILABLE', 310_000, 'publish: UNAVAILABLE: injected'],
  ['ignored', 310_000, 'the node sees no working mount'],
] as const)('gives up on the fault %s within %i ms, and undoes its steps', async (fault, ms, message) => {
  inject('publish', fault);
  const alloc = await run();
  expect(alloc.phase).toBe(ms === 0 ? 'ended' : 'active');
  await machine.clock.advance(ms);
  expect(String(alloc.failure)).toContain(message);
  expect(await machine.detach()).toBe('');
});

test('releases a volume that the plugin refuses in every call', async () => {
  machine.fault = (step) => (/stage|publish/.test(step) ? 'INVALID_ARGUMENT' : undefined);
  await run();
  expect(machine.records.size).toBe(0);
});

test('names a slow call', async () => {
  inject('stage', 'late');
  const alloc = await run();
  await machine.clock.advance(4_500);
  expect(alloc.waits).toEqual(['the plugin has not answered NodeStageVolume yet']);
});

test('tells the leader and the next writer why a volume is not released', async () => {
  inject('unpublish', 'ignored');
  machine.end(await run());
  const next = await run();
  await settle();
  const problem = expect.stringMatching(/^allocation a0 has not unmounted it yet: the plugin has left \S+ mounted$/);
  expect([await machine.detach(), next.waits.at(-1)]).toEqual([problem, problem]);
});

test('does not confirm the release of a mount whose record is lost', async () => {
  await run();
  machine.records.clear();
  await machine.restart();
  expect(await machine.detach()).toContain('no record of the mount /base/staging/default/data');
});

test('discards a grant from before a confirmed release', async () => {
  const alloc = machine.place();
  await machine.clock.advance(10);
  await machine.detach();
  await settle();
  expect([alloc.waits, machine.violations]).toEqual([['it was detached in the meantime'], []]);
});

test('replaces dead mounts when the plugin returns', async () => {
  const alloc = await run();
  machine.setPlugin(false, { isFuse: true });
  await settle();
  expect(alloc.mount?.isDead).toBe(true);
  machine.setPlugin(true);
  await settle();
  expect(alloc.mount?.isDead).toBe(false);
  expect(machine.calls.slice(2)).toEqual(['unpublish', 'unstage', 'stage', 'publish']);
});

test('expands with the grant, and on request if the volume is published', async () => {
  const request = { namespace: 'default', volumeId: 'data', capacityMin: 2, capacityMax: 0, secrets: {} };
  expect(await machine.volumes.expand(request, signal)).toBe(false);
  machine.expandTo = 1;
  await run();
  const [isExpanded] = await Promise.all([machine.volumes.expand(request, signal), settle()]);
  expect([isExpanded, machine.calls]).toEqual([true, ['stage', 'publish', 'expand', 'expand']]);
});

test.each([undefined, 'UNAVAILABLE'] as const)(
  'a stopping plugin waits only for stopping users (fault: %s)',
  async (fault) => {
    const scope = { pluginId: 'dir', except: 'plugin' };
    const alloc = await run();
    expect(machine.volumes.isReleaseDue(scope)).toBe(false);
    alloc.phase = 'stopping';
    const left = machine.volumes.waitForReleases(signal, scope).then(() => machine.mounts.size);
    await settle();
    inject('unstage', fault);
    machine.end(alloc);
    await machine.clock.advance(3_000);
    expect(await left).toBe(fault === undefined ? 0 : 1);
  },
);
