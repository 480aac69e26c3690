import { canonicalJob, JOB_WIRE, type Job, type JobKey } from '@steppe/domain';
import type { Clock, Timer } from '@steppe/runtime';
import type { Leader, Leadership } from '@steppe/state';
import { jobSpec } from '@steppe/testing';
import { JobRegistry } from '../jobs/job-registry.js';
import { childrenOf } from '../launches/job-children.js';
import { JobDispatches } from '../launches/job-dispatches.js';
import { PeriodicJobs } from '../launches/periodic-jobs.js';
import { PeriodicLauncher } from '../launches/periodic-launcher.js';
import { jobOfRow } from '../scheduling/job-rows.js';
import { RegionFixture } from './region-fixture.js';

export const SETTINGS = {
  region: 'global',
  defaultPriority: 50,
  maxPriority: 100,
  maxCount: 0,
  maxSourceBytes: 1_000_000,
  trackedVersions: 6,
};

/** A clock whose time of day can be set. */
class SettableClock implements Clock {
  readonly #clock: Clock;
  aheadMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  now(): number {
    return this.#clock.now() + this.aheadMs;
  }

  monotonic(): number {
    return this.#clock.monotonic();
  }

  setTimer(ms: number, callback: () => void): Timer {
    return this.#clock.setTimer(ms, callback);
  }

  setTicker(ms: number, callback: () => void): Timer {
    return this.#clock.setTicker(ms, callback);
  }
}

/** The leadership of one server, controlled by the test. */
class FakeLeadership implements Leadership {
  readonly #listeners = new Set<(isLeader: boolean) => void>();
  isLeader = false;
  term = 0;

  leader(): Leader | undefined {
    return undefined;
  }

  peers(): readonly string[] {
    return [];
  }

  onDidChange(listener: (isLeader: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  set(isLeader: boolean, term = this.term): void {
    this.isLeader = isLeader;
    this.term = term;
    for (const listener of this.#listeners) listener(isLeader);
  }
}

/** A server that launches periodic jobs. Several may share the state of a region. */
export class LaunchingServer {
  readonly clock: SettableClock;
  readonly leadership = new FakeLeadership();
  readonly periodic: PeriodicJobs;
  readonly launcher: PeriodicLauncher;

  constructor({ state, clock, random, logger }: RegionFixture) {
    this.clock = new SettableClock(clock);
    const deps = { state, clock: this.clock, random, logger, leadership: this.leadership };
    this.periodic = new PeriodicJobs(SETTINGS, deps);
    this.launcher = new PeriodicLauncher({ ...deps, jobs: this.periodic });
  }
}

/** A region that launches the job `nightly`, in virtual time. */
export class Launches extends RegionFixture {
  readonly key: JobKey = { namespace: 'default', id: 'nightly' };
  readonly #server = new LaunchingServer(this);
  readonly jobs = new JobRegistry(SETTINGS, { state: this.state, clock: this.#server.clock, random: this.random });
  readonly dispatches = new JobDispatches(SETTINGS, {
    state: this.state,
    clock: this.#server.clock,
    random: this.random,
  });

  get periodic(): PeriodicJobs {
    return this.#server.periodic;
  }

  override async start(): Promise<void> {
    await super.start();
    await this.#server.launcher.start();
    this.changeLeader();
  }

  override async stop(): Promise<void> {
    await this.#server.launcher.stop();
    await super.stop();
  }

  /** Another server was the leader in between. */
  changeLeader(): void {
    const { leadership } = this.#server;
    leadership.set(true, leadership.term + 1);
  }

  loseLeader(): void {
    this.#server.leadership.set(false);
  }

  /** Changes the time of day. */
  shiftClock(ms: number): void {
    this.#server.clock.aheadMs += ms;
  }

  /** Registers a batch job with one task. @param changes - in API format */
  async submit(changes: object): Promise<void> {
    const wire = jobSpec(this.key.id, { job: { Type: 'batch', ...changes }, group: { Name: 'run' } });
    const job = canonicalJob(JOB_WIRE.decode(wire, 'Job'), { priority: 50, region: 'global' });
    await this.jobs.register(job, {
      enforceIndex: undefined,
      evalPriority: 0,
      isManagement: false,
      preserveCounts: false,
      preserveResources: false,
    });
  }

  /** The jobs that were launched from a job, the oldest first. */
  children(parent: JobKey = this.key): readonly Job[] {
    const snapshot = this.state.snapshot();
    return [...childrenOf(snapshot, parent)].map((row) => jobOfRow(snapshot, row)).toReversed();
  }

  override job(id = this.key.id, namespace = this.key.namespace): Job | undefined {
    return super.job(id, namespace);
  }
}
