import {
  TASK_EVENT_WIRE,
  TASK_STATE_WIRE,
  type Allocation,
  type AllocReport,
  type ClientStatus,
  type Job,
  type TaskEvent,
  type TaskGroup,
} from '@steppe/domain';
import type { Clock, Timer } from '@steppe/runtime';
import { behaviorOf, isBatch, workMsOf } from './job-file.js';
import { groupIn } from './rows.js';
import { MINUTE, SECOND } from './time.js';

/** The defaults of `min_healthy_time` and `healthy_deadline`. */
export const MIN_HEALTHY_MS = 10 * SECOND;
const UNHEALTHY_MS = 5 * MINUTE;
const RESTART_DELAY_MS = 30 * SECOND;

/** An allocation as its node runs it: one task that works, crashes or stays unhealthy, as its job says. */
export class ModelTask {
  allocation: Allocation;
  job: Job;
  status: ClientStatus = 'pending';
  /** Whether batch work has run to its end. */
  isFinished = false;
  /** Progress of a restart for a changed secret. */
  restart: 'queued' | 'restarting' | undefined;
  hasRestarted = false;
  readonly #clock: Clock;
  readonly #didChange: (task: ModelTask) => void;
  #isStopping = false;
  #isRestarting = false;
  #startedAtMs = 0;
  #finishedAtMs = 0;
  #events: readonly TaskEvent[] = [];
  #health: AllocReport['health'];
  #healthTimer: Timer | undefined;
  #exitTimer: Timer | undefined;

  constructor(allocation: Allocation, job: Job, clock: Clock, didChange: (task: ModelTask) => void) {
    this.allocation = allocation;
    this.job = job;
    this.#clock = clock;
    this.#didChange = didChange;
  }

  get group(): TaskGroup {
    return groupIn(this.job, this.allocation.taskGroup) as TaskGroup;
  }

  get hasEnded(): boolean {
    return this.#finishedAtMs > 0;
  }

  get canStart(): boolean {
    return this.status === 'pending' && !this.#isStopping;
  }

  get report(): AllocReport {
    const status = this.#isRestarting && !this.hasEnded ? 'pending' : this.status;
    const main = {
      ...TASK_STATE_WIRE.empty,
      state: this.hasEnded ? 'dead' : status,
      failed: this.status === 'failed',
      startedAtMs: this.#startedAtMs,
      finishedAtMs: this.#finishedAtMs,
      events: this.#events,
    };
    const health = this.#health && { health: this.#health };
    return {
      id: this.allocation.id,
      clientStatus: status,
      clientDescription: '',
      taskStates: { main },
      ...health,
    };
  }

  start(): void {
    if (!this.canStart) return;
    this.status = 'running';
    this.#startedAtMs = this.#clock.now();
    if (isBatch(this.job)) this.#addEvent({ type: 'Started' });
    if (behaviorOf(this.group) === 'crashes') this.#exitTimer = this.#clock.setTimer(3 * SECOND, () => this.crash());
    else if (isBatch(this.job)) this.#exitTimer = this.#clock.setTimer(workMsOf(this.group), () => this.finish());
    this.#watchHealth();
    this.#didChange(this);
  }

  update(allocation: Allocation, job: Job | undefined): void {
    const isNewDeployment = allocation.deploymentId !== this.allocation.deploymentId;
    this.allocation = allocation;
    this.job = job ?? this.job;
    if (allocation.desiredStatus !== 'run') this.stop();
    else if (isNewDeployment && this.status === 'running' && !this.#isStopping) this.#watchHealth();
  }

  /** @param cause - why the node stops it on its own */
  stop(cause?: Partial<TaskEvent>): void {
    if (this.hasEnded || this.#isStopping) return;
    this.#isStopping = true;
    this.#cancelTimers();
    if (cause !== undefined) this.#addEvent(cause);
    else if (this.status === 'running') this.#addEvent({ type: 'Killing' });
    this.#exitTimer = this.#clock.setTimer(2 * SECOND, () => {
      // Many programs exit with 0 when they are told to stop.
      if (isBatch(this.job) && this.status === 'running')
        this.#addEvent({ type: 'Terminated', details: { exit_code: '0' } });
      this.#end('complete');
    });
  }

  /** Fails with no restart attempts left. */
  crash(): void {
    if (this.status !== 'running' || this.#isStopping) return;
    this.#addEvent({ type: 'Terminated', details: { exit_code: '1' } });
    this.#end('failed');
  }

  /** Restarts a service on its node, after the delay of its restart policy. */
  restartInPlace(): void {
    if (isBatch(this.job) || this.#isRestarting || this.#isStopping) return;
    this.#isRestarting = true;
    this.#didChange(this);
    this.#clock.setTimer(RESTART_DELAY_MS, () => {
      this.#isRestarting = false;
      if (this.hasEnded) return;
      this.#startedAtMs = this.#clock.now();
      this.#didChange(this);
    });
  }

  failSetup(): void {
    if (!this.canStart) return;
    this.#addEvent({ type: 'Setup Failure' });
    this.#end('failed');
  }

  /** Lets batch work succeed. */
  finish(): void {
    if (!isBatch(this.job) || this.status !== 'running' || this.#isStopping) return;
    this.#addEvent({ type: 'Terminated', details: { exit_code: '0', signal: '0' } });
    this.isFinished = true;
    this.#end('complete');
  }

  #end(status: ClientStatus): void {
    this.#cancelTimers();
    if (!isBatch(this.job)) this.#decideHealth(false);
    this.status = status;
    this.restart = undefined;
    this.#finishedAtMs = this.#clock.now();
    this.#didChange(this);
  }

  #watchHealth(): void {
    if (isBatch(this.job)) return;
    const isHealthy = behaviorOf(this.group) === 'works';
    this.#health = undefined;
    this.#healthTimer?.cancel();
    this.#healthTimer = this.#clock.setTimer(isHealthy ? MIN_HEALTHY_MS : UNHEALTHY_MS, () => {
      this.#decideHealth(isHealthy);
      this.#didChange(this);
    });
  }

  #decideHealth(isHealthy: boolean): void {
    if (isHealthy && this.allocation.deploymentId !== '' && this.group.update?.healthCheck === 'manual') return;
    this.#health ??= { isHealthy, atMs: this.#clock.now(), deploymentId: this.allocation.deploymentId };
  }

  #addEvent(event: Partial<TaskEvent>): void {
    this.#events = [...this.#events, { ...TASK_EVENT_WIRE.empty, timeMs: this.#clock.now(), ...event }];
  }

  #cancelTimers(): void {
    this.#healthTimer?.cancel();
    this.#exitTimer?.cancel();
  }
}
