import { setMaxListeners } from 'node:events';
import { isSchedulerType } from '@steppe/domain';
import {
  collectByKey,
  type Clock,
  type Logger,
  type Metrics,
  type Phase,
  type Random,
  type Startable,
} from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { EvalSource } from '../broker/eval-source.js';
import { configInvalid, schedulerError } from '../errors.js';
import { WorkerGroup } from '../pool/worker-group.js';
import type { WorkerStatus } from '../pool/worker-loop.js';
import type { PlannerBackend } from './planner.js';
import type { SchedulerContribution } from './scheduler-contribution.js';
import { SchedulerWorker, type WorkloadStatus } from './scheduler-worker.js';

/** Number of workers, and the evaluation types that they process. */
export interface WorkerPoolConfig {
  readonly numSchedulers: number;
  readonly enabledSchedulers: readonly string[];
}

/** Snapshot of one worker. */
export interface WorkerInfo {
  readonly id: string;
  /** Sorted. */
  readonly enabledSchedulers: readonly string[];
  /** Unix milliseconds. */
  readonly startedMs: number;
  readonly status: WorkerStatus;
  readonly workloadStatus: WorkloadStatus;
}

/** The scheduler workers of one server. */
export interface WorkerPool {
  /** The current workers, without those that are shutting down. */
  workers(): readonly WorkerInfo[];
  /** The active configuration, with a sorted list. */
  configuration(): WorkerPoolConfig;
  /**
   * Replaces the workers if the configuration differs; the lists are compared as sets. No evaluation is lost: replaced
   * workers finish their current one.
   * @throws SCHEDULER_CONFIG_INVALID
   */
  reconfigure(config: WorkerPoolConfig): void;
  /** On the leader, three of four workers pause to leave capacity for its broker and plan applier. */
  setLeading(isLeading: boolean): void;
}

export interface WorkerPoolOptions extends WorkerPoolConfig {
  /** Maximum number of workers. */
  readonly cpuCount: number;
}

export interface WorkerPoolDeps {
  readonly source: EvalSource;
  /** Without a link, every evaluation is nacked with NO_SCHEDULING_LINK. */
  readonly link?: PlannerBackend | undefined;
  readonly schedulers: readonly SchedulerContribution[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const CORE = '_core';
/** How long a stopping server waits for its workers to nack their evaluations, in milliseconds. */
const RETURN_MS = 1_000;

const noLink = (): Promise<never> => Promise.reject(schedulerError('NO_SCHEDULING_LINK'));
const NO_LINK: PlannerBackend = {
  stateAt: noLink,
  submitPlan: noLink,
  updateEval: noLink,
  createEval: noLink,
  reblockEval: noLink,
};

export class WorkerPoolImpl implements WorkerPool, Startable {
  readonly name = 'scheduler-workers';
  readonly phase: Phase = 'work';
  readonly #cpuCount: number;
  readonly #deps: WorkerPoolDeps;
  readonly #schedulers: ReadonlyMap<string, SchedulerContribution>;
  readonly #group = new WorkerGroup(() => this.#createWorker());
  #config: WorkerPoolConfig;
  readonly #shutdown = new AbortController();
  #running = false;

  /** @throws SCHEDULER_CONFIG_INVALID */
  constructor({ cpuCount, numSchedulers, enabledSchedulers }: WorkerPoolOptions, deps: WorkerPoolDeps) {
    // Each evaluation in progress listens to it.
    setMaxListeners(0, this.#shutdown.signal);
    this.#cpuCount = cpuCount;
    this.#deps = deps;
    this.#schedulers = collectByKey('SchedulerContribution', deps.schedulers, ({ type }) => type);
    this.#config = this.#validated({ numSchedulers, enabledSchedulers: [...enabledSchedulers, CORE] });
  }

  async start(): Promise<void> {
    this.#running = true;
    this.#startWorkers();
  }

  async stop(): Promise<void> {
    this.#running = false;
    this.#shutdown.abort(new Error('the server is stopping'));
    // Evaluations that cannot be nacked by then, for example because the leader is gone, are delivered again later.
    await raceDeadline({ clock: this.#deps.clock, timeoutMs: RETURN_MS }, () => this.#group.stop()).catch(
      () => undefined,
    );
  }

  workers(): readonly WorkerInfo[] {
    return this.#group.workers.map(({ id, enabledSchedulers, startedMs, status, workloadStatus }) => ({
      id,
      enabledSchedulers,
      startedMs,
      status,
      workloadStatus,
    }));
  }

  configuration(): WorkerPoolConfig {
    return this.#config;
  }

  reconfigure(config: WorkerPoolConfig): void {
    const next = this.#validated(config);
    if (isSame(next, this.#config)) return;
    this.#config = next;
    if (this.#running) this.#startWorkers();
  }

  setLeading(isLeading: boolean): void {
    // Rounded down, so that a single worker never pauses.
    this.#group.setPaused((size) => (isLeading ? Math.floor((3 * size) / 4) : 0));
  }

  #startWorkers(): void {
    const { numSchedulers } = this.#config;
    if (numSchedulers === 0) this.#deps.logger.warn('no enabled schedulers');
    this.#group.replace(numSchedulers);
  }

  #createWorker(): SchedulerWorker {
    const options = { id: this.#deps.random.uuid(), enabledSchedulers: this.#config.enabledSchedulers };
    return new SchedulerWorker(options, {
      ...this.#deps,
      link: this.#deps.link ?? NO_LINK,
      schedulers: this.#schedulers,
      shutdown: this.#shutdown.signal,
    });
  }

  #validated({ numSchedulers, enabledSchedulers }: WorkerPoolConfig): WorkerPoolConfig {
    const inRange = Number.isInteger(numSchedulers) && numSchedulers >= 0 && numSchedulers <= this.#cpuCount;
    if (!inRange) {
      throw configInvalid(
        'num_schedulers',
        `number of schedulers should be between 0 and ${this.#cpuCount}, got ${numSchedulers}`,
      );
    }
    if (!enabledSchedulers.includes(CORE)) {
      throw configInvalid('enabled_schedulers', `invalid configuration: "${CORE}" scheduler not enabled`);
    }
    const unknown = enabledSchedulers.find((name) => !isSchedulerType(name));
    if (unknown !== undefined) {
      throw configInvalid(
        'enabled_schedulers',
        `invalid configuration: unknown scheduler "${unknown}" in enabled schedulers`,
      );
    }
    return { numSchedulers, enabledSchedulers: Object.freeze([...new Set(enabledSchedulers)].toSorted()) };
  }
}

const isSame = (a: WorkerPoolConfig, b: WorkerPoolConfig): boolean =>
  a.numSchedulers === b.numSchedulers && a.enabledSchedulers.join() === b.enabledSchedulers.join();
