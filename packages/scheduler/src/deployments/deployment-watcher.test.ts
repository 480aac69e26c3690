import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Allocation, Deployment, Job } from '@steppe/domain';
import { DEPLOYMENT_WIRE } from '@steppe/domain/internal';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { allocationOf } from '../testing/allocation-of.js';
import { jobOf } from '../testing/job-of.js';
import type { DeploymentChange, DeploymentStore, DeploymentView } from './deployment-store.js';
import { DeploymentWatcher } from './deployment-watcher.js';

const JOB: Job = { ...jobOf(), createIndex: 1, jobModifyIndex: 1 };
const HEALTHY: Allocation = allocationOf('a', {
  deploymentStatus: { healthy: true, timestampMs: 0, canary: false, modifyIndex: 5 },
});

/** Active deployments that all need an evaluation. Records what the watcher does with them. */
class FakeStore implements DeploymentStore {
  readonly reads: number[] = [];
  readonly writes: (readonly string[])[] = [];
  readonly #ids: readonly string[];
  readonly #clock: SimClock;
  isBroken = false;

  constructor(ids: readonly string[], clock: SimClock) {
    this.#ids = ids;
    this.#clock = clock;
  }

  activeDeployments(): readonly string[] {
    return this.#ids;
  }

  deployment(id: string): DeploymentView {
    this.reads.push(this.#clock.monotonic());
    return this.#view(id);
  }

  async change(ids: readonly string[], decide: (view: DeploymentView) => DeploymentChange | undefined): Promise<void> {
    if (this.isBroken) throw new Error('the disk is full');
    this.writes.push(ids.filter((id) => decide(this.#view(id)) !== undefined));
  }

  #view(id: string): DeploymentView {
    const deployment: Deployment = {
      ...DEPLOYMENT_WIRE.empty,
      id,
      status: 'running',
      jobCreateIndex: 1,
      jobModifyIndex: 1,
    };
    return { deployment, job: JOB, versions: [JOB], allocations: [HEALTHY], evaluations: [] };
  }
}

let clock: SimClock;
let logger: RecordingLogger;
beforeEach(() => {
  clock = new SimClock();
  logger = new RecordingLogger();
});
afterEach(() => expect(clock.pending).toBe(0));

test('reads the state only as often as allowed', async () => {
  const store = new FakeStore(['a', 'b', 'c', 'd'], clock);
  const watcher = new DeploymentWatcher({ readsPerSecond: 2 }, { store, clock, logger });
  watcher.start();
  watcher.deploymentChanged('a');
  await clock.advance(10_000);
  expect(store.reads).toEqual([0, 500, 1_000, 1_500]);
  watcher.allocationChanged('a');
  watcher.allocationChanged('of a deployment that has ended');
  await clock.advance(10_000);
  expect(store.reads).toHaveLength(5);
  watcher.stop();
});

test('repeats a write that has failed, until this server no longer leads', async () => {
  const store = new FakeStore(['a'], clock);
  store.isBroken = true;
  const watcher = new DeploymentWatcher({}, { store, clock, logger });
  watcher.start();
  await clock.advance(5_000);
  expect(store.writes).toEqual([]);
  store.isBroken = false;
  await clock.advance(5_000);
  expect(store.writes).toEqual([['a']]);
  watcher.allocationChanged('a');
  await clock.advance(100);
  watcher.stop();
  watcher.deploymentChanged('a');
  await clock.advance(10_000);
  expect(store.writes).toHaveLength(1);
});
