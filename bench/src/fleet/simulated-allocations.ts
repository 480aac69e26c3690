import type { UntimedEvent } from '@steppe/client';
import { TASK_EVENTS, type AllocReporter, type NodeSessionDeps } from '@steppe/client/internal';
import type { AllocReport, AssignedAllocation, TaskEvent } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';

/** Progress counters of a fleet. */
export interface AllocationCounts {
  /** Allocations whose last report that a server has stored says so. */
  running: number;
  ended: number;
  /** Nodes that have received their first list of allocations. */
  watching: number;
}

interface Run {
  readonly jobId: string;
  readonly tasks: readonly string[];
  readonly startedAtMs: number;
  index: number;
  report: AllocReport | undefined;
  /** Status in the last report that a server has stored. */
  stored: string;
}

type Allocations = NodeSessionDeps['allocations'];

/** Run time of a batch task, and time until a service is healthy. */
const TASK_MS = 1_000;
const STARTED = [TASK_EVENTS.received(), TASK_EVENTS.setup(), TASK_EVENTS.started()];
const ENDED = [...STARTED, TASK_EVENTS.terminated({ exitCode: 0, signal: 0, oomKilled: false, reason: '' })];

/** The allocations of a simulated node. They start and stop at once, and batch tasks end after a second. */
export class SimulatedAllocations implements Allocations {
  readonly #runs = new Map<string, Run>();
  readonly #reporter: AllocReporter;
  readonly #counts: AllocationCounts;
  #isWatching = false;

  constructor(reporter: AllocReporter, counts: AllocationCounts) {
    this.#reporter = reporter;
    this.#counts = counts;
  }

  ids(): readonly string[] {
    return [...this.#runs.keys()];
  }

  outdated(indexes: Readonly<Record<string, number>>): readonly string[] {
    return Object.entries(indexes).flatMap(([id, index]) => (index > (this.#runs.get(id)?.index ?? -1) ? [id] : []));
  }

  apply(indexes: Readonly<Record<string, number>>, changed: readonly AssignedAllocation[]): void {
    if (!this.#isWatching) this.#counts.watching += 1;
    this.#isWatching = true;
    for (const [id, run] of this.#runs) {
      if (Object.hasOwn(indexes, id)) continue;
      this.#count(run, 'complete');
      this.#runs.delete(id);
      this.#reporter.forget(id);
    }
    for (const assigned of changed) this.#update(assigned);
  }

  contact({ isReconnect }: { readonly isReconnect: boolean }): void {
    this.#reporter.open();
    if (isReconnect) this.resync();
  }

  surrender(): void {
    this.suspend();
  }

  suspend(): void {
    this.#reporter.close();
  }

  resync(): void {
    this.#reporter.repeat([...this.#runs.values()].flatMap(({ report }) => report ?? []));
  }

  has(jobId: string): boolean {
    return this.#runOf(jobId) !== undefined;
  }

  /** Reports a running allocation of a job as pending, as during a restart, or a pending one as running. */
  toggle(jobId: string): void {
    const run = this.#runOf(jobId);
    if (run?.report === undefined) return;
    run.report = { ...run.report, clientStatus: run.report.clientStatus === 'running' ? 'pending' : 'running' };
    this.#reporter.update(run.report);
  }

  /** Called when a server has stored these reports. */
  acknowledge(reports: readonly AllocReport[]): void {
    for (const { id, clientStatus } of reports) {
      const run = this.#runs.get(id);
      if (run !== undefined) this.#count(run, clientStatus);
    }
  }

  #runOf(jobId: string): Run | undefined {
    return [...this.#runs.values()].find((run) => run.jobId === jobId && run.report?.clientStatus !== 'complete');
  }

  #update({ allocation, job }: AssignedAllocation): void {
    const { id, taskGroup, allocModifyIndex: index, deploymentId, deploymentStatus, desiredTransition } = allocation;
    const known = this.#runs.get(id);
    const tasks = job.taskGroups.find(({ name }) => name === taskGroup)?.tasks.map(({ name }) => name) ?? [];
    const run = known ?? { jobId: job.id, tasks, startedAtMs: Date.now(), index, report: undefined, stored: 'pending' };
    run.index = index;
    this.#runs.set(id, run);
    if (isTerminalAllocation(allocation)) {
      this.#report(id, 'complete');
      return;
    }
    if (known === undefined) this.#report(id, 'running');
    if (job.type === 'batch') setTimeout(() => this.#report(id, 'complete'), TASK_MS);
    // A drain waits for the health of replacements, even without a deployment.
    const isAwaited = deploymentId !== '' || (allocation.previousAllocation !== '' && desiredTransition === undefined);
    if (isAwaited && deploymentStatus?.healthy === undefined) {
      setTimeout(() => this.#report(id, 'running', { isHealthy: true, atMs: Date.now(), deploymentId }), TASK_MS);
    }
  }

  #report(id: string, clientStatus: 'running' | 'complete', health?: AllocReport['health']): void {
    const run = this.#runs.get(id);
    if (run === undefined || run.report?.clientStatus === 'complete') return;
    const isRunning = clientStatus === 'running';
    const timed = (event: UntimedEvent, at: number): TaskEvent => ({ ...event, timeMs: run.startedAtMs + at });
    const state = {
      state: isRunning ? 'running' : 'dead',
      failed: false,
      restarts: 0,
      lastRestartMs: 0,
      startedAtMs: run.startedAtMs,
      finishedAtMs: isRunning ? 0 : Date.now(),
      events: (isRunning ? STARTED : ENDED).map(timed),
    };
    const knownHealth = health ?? run.report?.health;
    run.report = {
      id,
      clientStatus,
      clientDescription: isRunning ? 'Tasks are running' : 'All tasks have completed',
      taskStates: Object.fromEntries(run.tasks.map((name) => [name, state])),
      ...(knownHealth && { health: knownHealth }),
    };
    this.#reporter.update(run.report);
  }

  #count(run: Run, status: string): void {
    if (status === run.stored) return;
    if (run.stored === 'running') this.#counts.running -= 1;
    if (status !== 'pending') this.#counts[status === 'running' ? 'running' : 'ended'] += 1;
    run.stored = status;
  }
}
