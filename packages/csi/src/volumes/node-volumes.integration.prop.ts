import { expect, test } from '@jest/globals';
import { claimsConflict } from '@steppe/domain/csi/internal';
import { SeededRandom } from '@steppe/testing';
import fc from 'fast-check';
import { SECRET, SimulatedMachine, type Fault, type SimulatedAlloc } from '../testing/simulated-machine.js';

const VOLUMES = ['a', 'b'] as const;
const USES = [{}, { readOnly: true }, { accessMode: 'multi-node-multi-writer' }] as const;
const FAULTS: readonly Fault[] = ['UNAVAILABLE', 'UNAVAILABLE', 'lost', 'lost', 'late', 'ignored', 'INVALID_ARGUMENT'];

const pick = <T>(items: readonly T[], n: number): T | undefined => items[n % items.length];
const active = ({ allocs }: SimulatedMachine): SimulatedAlloc[] =>
  [...allocs.values()].filter(({ phase }) => phase === 'active');

const ACTIONS = {
  place: (machine, n) => machine.place(pick(VOLUMES, n), pick(USES, n)),
  end: (machine, _, alloc) => alloc && machine.end(alloc),
  restartTask: (machine, _, alloc) => alloc && machine.restartTask(alloc),
  crash: (machine, n) => machine.restart({ reboot: n % 4 === 0 }),
  plugin: (machine, n) => machine.setPlugin(n % 3 > 0, { isFuse: n % 2 === 0 }),
  detach: (machine, n) => void machine.detach(pick(VOLUMES, n)),
} satisfies Record<string, (machine: SimulatedMachine, n: number, alloc: SimulatedAlloc | undefined) => unknown>;

/** Each step of the node takes 10 ms before and after its effect, so these delays end between any two. */
const DELAY_MS = fc.constantFrom(0, 10, 10, 20, 30, 50, 70, 90, 400, 6_500);
const ACTION = fc.constantFrom('place', ...(Object.keys(ACTIONS) as (keyof typeof ACTIONS)[]));
const SCENARIO = fc.record({
  steps: fc.array(fc.tuple(ACTION, fc.nat(11), DELAY_MS), { maxLength: 50, size: 'max' }),
  faultRate: fc.constantFrom(0, 0.1, 0.3),
  usesStaging: fc.boolean(),
  seed: fc.integer(),
});

test('keeps the order of calls through failures and crashes, starts every task, and leaves nothing behind', async () => {
  await fc.assert(
    fc.asyncProperty(SCENARIO, async ({ steps, faultRate, usesStaging, seed }) => {
      const machine = new SimulatedMachine();
      const random = new SeededRandom(seed);
      if (!usesStaging) machine.capabilities = [];
      machine.expandTo = 1;
      machine.fault = (step) => {
        const fault = random.next() < faultRate ? pick(FAULTS, Math.floor(random.next() * FAULTS.length)) : undefined;
        // Staging need not mount anything, so the node cannot verify it.
        return step === 'stage' && fault === 'ignored' ? undefined : fault;
      };
      await machine.restart();
      for (const [action, n, delayMs] of steps) {
        await ACTIONS[action](machine, n, pick(active(machine), n));
        await machine.clock.advance(delayMs);
        expect(JSON.stringify([...machine.records])).not.toContain(SECRET);
      }

      machine.fault = () => undefined;
      machine.setPlugin(true);
      await machine.clock.advance(65_000);
      const running = active(machine).filter(({ mount }) => mount?.isDead === false);
      const isExcluded = ({ request }: SimulatedAlloc): boolean =>
        running.some(
          ({ request: other }) => other.volumeId === request.volumeId && claimsConflict(other.use, request.use, true),
        );
      expect(active(machine).filter((alloc) => !running.includes(alloc) && !isExcluded(alloc))).toEqual([]);

      for (const alloc of active(machine)) machine.end(alloc);
      await machine.clock.advance(5_000);
      expect(await Promise.all(VOLUMES.map((id) => machine.detach(id)))).toEqual(['', '']);
      await machine.volumes.stop();
      expect(machine.violations).toEqual([]);
      expect([machine.mounts.size, machine.records.size, machine.clock.pending]).toEqual([0, 0, 0]);
    }),
    { numRuns: 200 },
  );
});
