import { expect, test } from '@jest/globals';
import type { AllocationHook, AllocLink, TaskDriver, TaskExit } from '@steppe/client';
import { SimulatedNode } from '@steppe/client/testing';
import { canonicalJob, parseJobHcl, type NodeRegistration } from '@steppe/domain';
import { ALLOCATION_WIRE } from '@steppe/domain/internal';
import { Deferred, silentLogger, sleep } from '@steppe/runtime';
import { SeededRandom, SimClock } from '@steppe/testing';
import { Secret } from '@steppe/values';
import fc from 'fast-check';
import { CheckRestarts } from './check-restarts.js';
import type { WatchedCheck } from './watched-check.js';

const ID = '5e8a1f2c-0000-4000-8000-000000000001';
const GRACE_MS = 5_000;
const EXIT: TaskExit = { exitCode: 0, signal: 0, oomKilled: false, reason: '' };
const NODE = { id: ID, attributes: {}, meta: {}, drivers: {}, resources: {} } as NodeRegistration;
const JOB = canonicalJob(
  parseJobHcl(`job "shop" {
    group "g" {
      restart {
        attempts = 1000
        interval = "10h"
        delay    = "3s"
      }
      task "init" {
        driver = "fake"
        lifecycle { hook = "prestart" }
      }
      task "web" {
        driver = "fake"
      }
    }
  }`),
  { priority: 50, region: 'global' },
);

/** Servers with one allocation that never changes. */
function link(): AllocLink {
  const allocation = { ...ALLOCATION_WIRE.empty, id: ID, taskGroup: 'g', allocModifyIndex: 1, jobModifyIndex: 1 };
  return {
    disks: undefined,
    restartSlots: undefined,
    addresses: () => Promise.reject(new Error('this link lists no addresses')),
    clientAllocs: (_server, _node, { minIndex }, { signal }) =>
      minIndex === 0
        ? Promise.resolve({ index: 1, allocs: { [ID]: 1 } })
        : new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
    allocations: async () => [{ allocation: { ...allocation, desiredStatus: 'run' }, job: JOB, identities: [] }],
    signIdentities: async () => [],
    updateAllocs: async () => undefined,
  };
}

/** How long a start takes, and how long the task would then run by itself. */
const RUN = fc.record({ startMs: fc.nat(20_000), lifeMs: fc.nat(12_000) });

test('a failing check restarts each run after its grace period, however long the starts and prestart tasks take', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(RUN, { minLength: 3 }), fc.constantFrom('web', undefined), async (runs, task) => {
      const clock = new SimClock();
      const stoppedAfterMs: number[] = [];
      const left = [...runs];
      const driver: TaskDriver = {
        name: 'fake',
        fingerprint: async () => ({ attributes: {}, detected: true, healthy: true, healthDescription: '' }),
        recover: async () => undefined,
        start: async ({ taskName }) => {
          const { startMs, lifeMs } = left.shift() ?? { startMs: 0, lifeMs: 3_600_000 };
          await sleep(clock, startMs);
          const startedMs = clock.monotonic();
          const exit = new Deferred<TaskExit>();
          clock.setTimer(lifeMs, () => exit.resolve(EXIT));
          const stop = async () => {
            stoppedAfterMs.push(taskName === 'web' ? clock.monotonic() - startedMs : -1);
            exit.resolve(EXIT);
          };
          const nothing = async () => undefined;
          const usage = async () => ({ memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] });
          return { handle: {}, exit: exit.promise, stop, signal: nothing, detach: nothing, usage };
        },
      };
      const checkRestart = { limit: 1, graceMs: GRACE_MS, ignoreWarnings: false };
      const check = {
        state: 'critical',
        task,
        check: { name: 'up', intervalMs: 1_000, checkRestart },
        result: { service: 'web' },
      } as WatchedCheck;
      const checks: AllocationHook = {
        name: 'checks',
        attach: (allocation) => {
          const restarts = new CheckRestarts(allocation, { clock });
          return { prepare: async () => restarts.watch([check]), release: () => restarts.watch([]) };
        },
      };
      const deps = { clock, random: new SeededRandom(1), logger: silentLogger };
      const node = new SimulatedNode(NODE, new Secret('x'), {
        ...deps,
        link: link(),
        drivers: [driver],
        hooks: [checks],
      });
      await node.start();
      await clock.advance(runs.length * 40_000 + 30_000);
      await node.stop();
      expect(stoppedAfterMs).not.toEqual([]);
      // Checks are looked at once a second.
      expect(stoppedAfterMs.filter((ms) => ms < GRACE_MS || ms > GRACE_MS + 2_000)).toEqual([]);
    }),
    { numRuns: 40 },
  );
});
