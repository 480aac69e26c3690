import type { Evaluation } from '@steppe/domain';
import { Backoff, Deferred, measure, type Clock, type Logger, type Metrics } from '@steppe/runtime';
import { BackgroundWork } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import type { Delivery, EvalSource } from '../broker/eval-source.js';
import { SCHEDULER_METRICS } from '../metrics.js';
import { WorkerLoop, type WorkerStatus } from '../pool/worker-loop.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import { DeliveryPlanner, type DeliveryPlannerDeps } from './delivery-planner.js';
import { MeasuredBackend } from './measured-backend.js';
import type { PlannerBackend } from './planner.js';
import type { SchedulerContribution } from './scheduler-contribution.js';

/** Current activity of a worker, as named by Nomad. */
export type WorkloadStatus =
  | 'UnknownStatus'
  | 'Running'
  | 'WaitingToDequeue'
  | 'WaitingForRaft'
  | 'Scheduling'
  | 'Backoff'
  | 'Stopped'
  | 'Paused';

export interface SchedulerWorkerOptions {
  /** UUID, new for every worker. */
  readonly id: string;
  /** Evaluation types that the worker processes. */
  readonly enabledSchedulers: readonly string[];
}

export interface SchedulerWorkerDeps {
  readonly source: EvalSource;
  readonly link: PlannerBackend;
  /** Aborts when the whole server stops. Evaluations in progress are then aborted. */
  readonly shutdown: AbortSignal;
  readonly schedulers: ReadonlyMap<string, SchedulerContribution>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

type PlannerHooks = Pick<DeliveryPlannerDeps, 'onDidRetry' | 'onDidDecide' | 'onDidFreeWorker'>;

const DEQUEUE_TIMEOUT_MS = 500;
const LONG_POLL_MS = 20_000;
const DEQUEUE_RETRIES = { baseMs: 20, maxMs: 10_000 };
/** Used while servers are upgraded. */
const VERSION_BACKOFF_MS = 30_000;
const VERSION_MISMATCH = 'calling scheduler version';
/** Dequeue errors are logged only after this long, because the region may just be electing a leader. */
const SILENCE_MS = 10_000;
const NO_LEADER = 'No cluster leader';
/** Longer than an election, and than the usual start of a region's servers. */
const LEADERLESS_SILENCE_MS = 60_000;
/** How long the local state may take to reach the index that an evaluation needs. */
const STATE_TIMEOUT_MS = 5_000;
/** How long the worker waits for its server to catch up, after nacking the evaluation. */
const CATCH_UP_TIMEOUT_MS = 50_000;

/** Enough to fill a commit. */
const MAX_FINISHING = 64;

/**
 * Worker loop: takes an evaluation, runs its scheduler and reports the result. It takes the next one while that result, or
 * a small plan, is being stored, so that they share commits; the broker holds back the job until then. Pausing and stopping take
 * effect between evaluations, so that none is lost.
 */
export class SchedulerWorker {
  readonly id: string;
  readonly enabledSchedulers: readonly string[];
  /** Unix milliseconds. */
  readonly startedMs: number;
  readonly #deps: SchedulerWorkerDeps;
  readonly #loop = new WorkerLoop();
  readonly #dequeueRetries = new Backoff(DEQUEUE_RETRIES);
  /** The evaluations that have not been acked or nacked yet. */
  readonly #unfinished = new Set<Promise<void>>();
  /** What those of them do that have no result yet, by token. */
  readonly #undecided = new Map<string, 'Scheduling' | 'Backoff'>();
  #onDidFinish: (() => void) | undefined;
  #workload: WorkloadStatus = 'UnknownStatus';
  /** When the current series of dequeue errors began; `undefined` after a success. */
  #failingSince: number | undefined;
  /** When to warn that the region has no leader; `undefined` while it has one. */
  #leaderlessWarningAt: number | undefined;
  /** Index that the state did not reach in time; 0 if it did. */
  #behind = 0;

  constructor(options: SchedulerWorkerOptions, deps: SchedulerWorkerDeps) {
    this.id = options.id;
    this.enabledSchedulers = options.enabledSchedulers;
    this.#deps = { ...deps, link: new MeasuredBackend(deps) };
    this.startedMs = deps.clock.now();
  }

  get status(): WorkerStatus {
    const { status } = this.#loop;
    if (this.#undecided.size === 0) return status;
    return status === 'Paused' ? 'Pausing' : status === 'Stopped' ? 'Stopping' : status;
  }

  get workloadStatus(): WorkloadStatus {
    const [oldest] = this.#undecided.values();
    if (oldest !== undefined) return oldest;
    if (this.#loop.status === 'Stopped') return 'Stopped';
    return this.#loop.isPaused ? 'Paused' : this.#workload;
  }

  /** Takes effect once the worker holds no evaluation. */
  pause(): void {
    this.#loop.pause();
  }

  /** Differs from Nomad: cancels a pause that has not taken effect yet, rather than keeping it forever. */
  resume(): void {
    this.#loop.resume();
  }

  /** Takes no more evaluations, but finishes the current one. */
  stop(): void {
    this.#loop.stop();
  }

  /** Runs until stopped. Never rejects. */
  async run(): Promise<void> {
    this.#workload = 'Running';
    await BackgroundWork.loop(
      'scheduler worker',
      this.#loop.run(() => this.#runOnce()),
    );
    await Promise.all(this.#unfinished);
  }

  async #runOnce(): Promise<void> {
    const signal = this.#loop.leaving;
    this.#workload = 'WaitingToDequeue';
    let delivery: Delivery | undefined;
    try {
      const options = { timeoutMs: DEQUEUE_TIMEOUT_MS, longPollMs: LONG_POLL_MS, signal };
      delivery = await measure(this.#deps, { name: SCHEDULER_METRICS.workerDequeue }, () =>
        this.#deps.source.dequeue(this.enabledSchedulers, options),
      );
    } catch (error) {
      if (!signal.aborted) await this.#backOff(error);
      return;
    }
    this.#dequeueRetries.reset();
    this.#failingSince = undefined;
    this.#leaderlessWarningAt = undefined;
    if (delivery !== undefined) await this.#decide(delivery);
    if (this.#behind > 0) await this.#catchUp();
  }

  /** Resolves when the worker is free for the next evaluation. */
  async #decide(delivery: Delivery): Promise<void> {
    const { token } = delivery;
    const freed = new Deferred<void>();
    const finished = this.#process(delivery, {
      onDidRetry: (isWaiting) => {
        if (this.#undecided.has(token)) this.#undecided.set(token, isWaiting ? 'Backoff' : 'Scheduling');
      },
      onDidFreeWorker: () => freed.resolve(),
      onDidDecide: () => {
        this.#undecided.delete(token);
        freed.resolve();
      },
    }).finally(() => {
      this.#unfinished.delete(finished);
      this.#undecided.delete(token);
      this.#onDidFinish?.();
    });
    this.#unfinished.add(finished);
    await Promise.race([freed.promise, finished]);
    if (this.#unfinished.size > MAX_FINISHING) await new Promise<void>((resolve) => (this.#onDidFinish = resolve));
  }

  async #process(delivery: Delivery, hooks: PlannerHooks): Promise<void> {
    const { evaluation, token } = delivery;
    const { metrics, clock } = this.#deps;
    const labels = { type: evaluation.type };
    metrics.incrCounter(SCHEDULER_METRICS.dequeued, 1, labels);
    const startedMs = clock.monotonic();
    const isDone = await this.#schedule(delivery, hooks);
    metrics.addSample(SCHEDULER_METRICS.invoke, clock.monotonic() - startedMs, labels);
    metrics.incrCounter(isDone ? SCHEDULER_METRICS.acked : SCHEDULER_METRICS.nacked, 1, labels);
    try {
      await measure(this.#deps, { name: SCHEDULER_METRICS.workerSendAck }, () =>
        this.#deps.source[isDone ? 'ack' : 'nack'](evaluation.id, token),
      );
    } catch (error) {
      // Too late. A broker that was paused no longer knows the evaluation; otherwise another worker has it.
      const message = isDone ? 'failed to ack evaluation' : 'failed to nack evaluation';
      this.#deps.logger[isSteppeError(error, 'EVAL_NOT_FOUND') ? 'debug' : 'warn'](message, {
        eval_id: evaluation.id,
        error: errorMessage(error),
      });
    }
  }

  /** @returns whether the evaluation is done */
  async #schedule({ evaluation, token, waitIndex }: Delivery, hooks: PlannerHooks): Promise<boolean> {
    const { schedulers, link, logger, metrics, clock, shutdown } = this.#deps;
    const signal = this.#loop.stopping;
    if (shutdown.aborted) return false;
    this.#workload = 'WaitingForRaft';
    let state: SchedulingState;
    try {
      state = await link.stateAt(waitIndex, { timeoutMs: STATE_TIMEOUT_MS, signal });
    } catch (error) {
      if (signal.aborted) return false;
      logger.error('failed to reach state index for evaluation', {
        eval_id: evaluation.id,
        index: waitIndex,
        error: errorMessage(error),
      });
      if (isSteppeError(error, 'STATE_BEHIND')) this.#behind = waitIndex;
      return false;
    }
    this.#workload = 'Scheduling';
    this.#undecided.set(token, 'Scheduling');
    // Work in progress is finished: stopping only prevents the worker from taking more.
    const planner = new DeliveryPlanner({ evaluation, token, state }, { link, clock, signal: shutdown, ...hooks });
    try {
      const scheduler = schedulers.get(evaluation.type);
      if (scheduler === undefined) throw new Error(`no scheduler for evaluations of type ${evaluation.type}`);
      await measure(this.#deps, { name: `${SCHEDULER_METRICS.invoke}_${evaluation.type}` }, () =>
        scheduler.process(evaluation, planner, { signal: shutdown }),
      );
      return true;
    } catch (error) {
      if (shutdown.aborted) return false;
      if (planner.wasTakenBack) {
        logger.info('the leader has taken an evaluation back, and delivers it again', { eval_id: evaluation.id });
        return false;
      }
      if (await this.#wasPurged(evaluation, state)) {
        logger.debug('the job was purged during its evaluation', { eval_id: evaluation.id });
        return false;
      }
      logger.error('failed to process evaluation', { eval_id: evaluation.id, error: errorMessage(error) });
      metrics.incrCounter(SCHEDULER_METRICS.failed, 1, { type: evaluation.type });
      return false;
    }
  }

  /** The leader refuses the plans of a job that has been purged, which is nobody's fault. */
  async #wasPurged({ namespace, jobId }: Evaluation, before: SchedulingState): Promise<boolean> {
    const { link, shutdown } = this.#deps;
    const now = await link.stateAt(before.index, { timeoutMs: STATE_TIMEOUT_MS, signal: shutdown }).catch(() => before);
    const job = before.job(namespace, jobId);
    return job !== undefined && job.createIndex !== now.job(namespace, jobId)?.createIndex;
  }

  /** Waits until this server's state reaches the index that the last evaluation needed. */
  async #catchUp(): Promise<void> {
    const index = this.#behind;
    this.#behind = 0;
    await this.#loop.idle((signal) => this.#deps.link.stateAt(index, { timeoutMs: CATCH_UP_TIMEOUT_MS, signal }));
  }

  async #backOff(error: unknown): Promise<void> {
    this.#workload = 'Backoff';
    const text = errorMessage(error);
    this.#report(text);
    const retryMs = this.#dequeueRetries.next();
    const delayMs = text.includes(VERSION_MISMATCH) ? VERSION_BACKOFF_MS : retryMs;
    await this.#loop.backOff(this.#deps.clock, delayMs);
  }

  /** A missing leader is not the worker's fault, and is reported once. */
  #report(error: string): void {
    const { clock, logger } = this.#deps;
    const now = clock.monotonic();
    if (!error.includes(NO_LEADER)) {
      this.#failingSince ??= now;
      if (now - this.#failingSince >= SILENCE_MS) logger.error('failed to dequeue evaluation', { error });
      return;
    }
    this.#failingSince = undefined;
    this.#leaderlessWarningAt ??= now + LEADERLESS_SILENCE_MS;
    if (now < this.#leaderlessWarningAt) return;
    this.#leaderlessWarningAt = Infinity;
    logger.warn('scheduling is paused until the region has a leader', { error });
  }
}
