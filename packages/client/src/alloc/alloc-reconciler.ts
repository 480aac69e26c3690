import {
  isUuid,
  type Allocation,
  type AllocReport,
  type AssignedAllocation,
  type NodeRegistration,
} from '@steppe/domain';
import { isClientTerminal, isServerTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import type { Logger } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import type { LeftoverAction, Leftovers } from '../gc/leftovers.js';
import type { Handovers } from '../handover/handovers.js';
import { NEW_TASK } from '../task/task-phase.js';
import type { TaskRecord } from '../task/task-record.js';
import { TASK_EVENTS } from '../task-events.js';
import type { AllocRecord, AllocStore } from './alloc-record.js';
import type { AllocReporter } from './alloc-reporter.js';
import type { AllocRunner } from './alloc-runner.js';
import type { AllocIndexes, AllocTable } from './alloc-table.js';
import { hasReservedCores, SharedCores } from './reserved-cores.js';
import { waitForCapacity } from './wait-for-capacity.js';

type Runner = Pick<AllocRunner, 'assigned' | 'report' | 'isTerminal'>;

export interface AllocReconcilerDeps {
  readonly table: AllocTable;
  readonly store: AllocStore;
  readonly reporter: AllocReporter;
  readonly leftovers: Leftovers;
  readonly handovers: Pick<Handovers, 'ended'>;
  readonly directories: Pick<AllocDirs, 'root'>;
  readonly drivers: ReadonlyMap<string, TaskDriver>;
  readonly node: () => NodeRegistration;
  readonly createRunner: (assigned: AssignedAllocation, record?: AllocRecord) => AllocRunner;
  /** Whether only an operator may remove an allocation. */
  readonly isRetained: (id: string) => boolean;
  readonly retain: (id: string) => void;
  /** Whether nothing may be removed at the moment. */
  readonly isSuspended: () => boolean;
  readonly logger: Logger;
}

/** Starts, updates and stops runners until they match the stored records or the servers' list. */
export class AllocReconciler {
  readonly #deps: AllocReconcilerDeps;
  readonly #cores: SharedCores;
  /** Allocations whose records could not be restored. Only an operator removes their data. */
  readonly #unreadable = new Set<string>();
  readonly #superseded = new Set<AllocRunner>();
  /** The orders to remove an allocation that have not been carried out. The servers send each one once. */
  #deleted = new Set<string>();

  constructor(deps: AllocReconcilerDeps) {
    this.#deps = deps;
    this.#cores = new SharedCores({
      ...deps,
      allocations: () =>
        deps.table.runners().flatMap((runner) => (runner.isTerminal ? [] : [runner.assigned.allocation])),
    });
  }

  /** Runners that a restore has replaced, while their tasks stop. */
  get superseded(): ReadonlySet<AllocRunner> {
    return this.#superseded;
  }

  /** Starts runners for the records from before the agent restarted. */
  async restore(): Promise<void> {
    const { createRunner, leftovers, logger, reporter, store, table } = this.#deps;
    for (const record of await store.load()) {
      const { allocation, job } = record;
      reporter.restore(allocation.id, record.acknowledged);
      try {
        this.#put(createRunner({ allocation, job, identities: [] }, record), { isStale: true });
        logger.info('allocation restored', { alloc_id: allocation.id });
      } catch (error) {
        this.#unreadable.add(allocation.id);
        logger.error('failed to restore allocation', { alloc_id: allocation.id, error: errorMessage(error) });
      }
    }
    for (const { id } of store.unreadable()) this.#unreadable.add(id);
    await leftovers.load();
    this.#cores.reconcile();
    for (const runner of table.runners()) this.#start(runner);
    for (const runner of table.runners()) if (mayHaveAbandonedTasks(runner)) void leftovers.stopTasks(runner.id);
  }

  /**
   * @param listed - all allocations of the node
   * @param changed - the current version of those that were outdated
   * @param deleted - those that the servers order the node to remove
   */
  apply(listed: AllocIndexes, changed: readonly AssignedAllocation[], deleted: readonly string[]): void {
    const { table, leftovers, retain } = this.#deps;
    const unlisted = [...table.ids(), ...leftovers.ids].filter((id) => !Object.hasOwn(listed, id));
    const orders = new Set([...this.#deleted, ...deleted]);
    this.#deleted = new Set(unlisted.filter((id) => orders.has(id)));
    for (const id of unlisted) if (!this.#mayRemove(id) && !this.#isSettled(id)) retain(id);
    table.pruneTombstones(listed);
    for (const runner of table.runners()) if (!Object.hasOwn(listed, runner.id)) this.#stopUnlisted(runner);
    const added = changed.map((assigned) => this.#upsert(assigned)).filter((runner) => runner !== undefined);
    if (added.length > 0) this.#cores.reconcile();
    for (const runner of added) {
      runner.confirm();
      this.#start(runner);
    }
  }

  /** Decides about an allocation that has a directory but no runner. */
  leftoverAction(id: string, listed: AllocIndexes): LeftoverAction {
    if (this.#deps.table.isRemoving(id)) return 'keep';
    if (Object.hasOwn(listed, id)) return this.#deps.table.hasTombstone(id) ? 'stop' : 'keep';
    return this.#mayRemove(id) ? 'remove' : 'stop';
  }

  /** Stops all tasks, because another machine runs as this node. */
  surrender(): void {
    for (const runner of this.#deps.table.runners()) {
      if (!runner.isTerminal) this.#stopAndKeep(runner, 'that another machine has taken over');
    }
  }

  /** The absence of an allocation from a list is no order to remove it. */
  #mayRemove(id: string): boolean {
    return this.#deleted.has(id) && !this.#deps.isRetained(id) && !this.#unreadable.has(id);
  }

  /** Whether the servers have stopped an allocation or know of its end, so that garbage collection may take it as usual. */
  #isSettled(id: string): boolean {
    const { reporter, table } = this.#deps;
    const runner = table.get(id);
    if (runner === undefined || runner.assigned.allocation.desiredDescription === ORPHANED) return false;
    return (
      isTerminalAllocation(runner.assigned.allocation) || (runner.isTerminal && reporter.isAcknowledged(runner.report))
    );
  }

  /** Applies the servers' version of an allocation. @returns its runner if that has to be started */
  #upsert(assigned: AssignedAllocation): AllocRunner | undefined {
    const { createRunner, logger, reporter, table } = this.#deps;
    const { allocation } = assigned;
    const { id, allocModifyIndex } = allocation;
    const existing = table.get(id);
    if (existing !== undefined) {
      table.markFetched(id);
      if (isRevived(existing, allocation)) return this.#revive(existing, assigned);
      // The node's disk is older than its last report, so the work would run again.
      if (isFinished(allocation) && !existing.isTerminal) void existing.stop({ withoutPoststop: true });
      existing.update(assigned);
      // A restored state may lack a final status that was acknowledged before the restore.
      if (existing.isTerminal && !hasEnded(allocation)) reporter.repeat([existing.report]);
      return undefined;
    }
    if (!isUuid(id)) {
      logger.warn('ignoring allocation with invalid id', { alloc_id: id });
      return undefined;
    }
    if (isClientTerminal(allocation) || isServerTerminal(allocation)) {
      table.addTombstone(id, allocModifyIndex);
      if (!hasEnded(allocation)) void this.#reportTerminal(allocation);
      return undefined;
    }
    return this.#put(createRunner(assigned), { isStale: false });
  }

  /** Reports an allocation without a record as terminal. That starts its replacement, so leftover tasks stop first. */
  async #reportTerminal(allocation: Allocation): Promise<void> {
    const { leftovers, reporter, table } = this.#deps;
    if (leftovers.ids.includes(allocation.id)) await leftovers.stopTasks(allocation.id);
    if (table.hasTombstone(allocation.id)) reporter.update(finalReport(allocation));
  }

  /** Runs a stopped allocation again, in its existing directory. */
  #revive(stopped: AllocRunner, assigned: AssignedAllocation): AllocRunner {
    this.#superseded.add(stopped);
    this.#deps.reporter.forget(stopped.id);
    return this.#put(this.#deps.createRunner(assigned, revivedRecord(stopped.record)), { isStale: false });
  }

  #put(runner: AllocRunner, options: { readonly isStale: boolean }): AllocRunner {
    this.#deps.table.put(runner, options);
    void runner.ended.then(() => this.#releaseCores(runner));
    return runner;
  }

  #releaseCores({ assigned }: AllocRunner): void {
    if (hasReservedCores(assigned.allocation)) this.#cores.reconcile();
  }

  #start(runner: AllocRunner): void {
    // Tasks that were started before the agent restarted already have their resources.
    const isPending = runner.report.clientStatus === 'pending';
    runner.start({ capacity: isPending ? this.#waitForCapacity(runner.assigned.allocation) : undefined });
    if (runner.isTerminal) this.#deps.handovers.ended(runner);
  }

  /** Resolves when the node has capacity for an allocation, and no copy of it from before a restore runs. */
  async #waitForCapacity(allocation: Allocation): Promise<void> {
    const { isRetained, node, table } = this.#deps;
    for (const previous of this.#superseded) {
      if (previous.id !== allocation.id) continue;
      await previous.ended;
      this.#superseded.delete(previous);
    }
    for (const orphan of table.runners()) {
      const isCopy = orphan.isEnding && isSameInstance(orphan.assigned.allocation, allocation);
      if (isCopy && isRetained(orphan.id)) await orphan.ended;
    }
    await waitForCapacity(allocation, () => table.runners(), node);
  }

  /** Stops an allocation that the servers do not list. Its data is removed only if they have deleted it. */
  #stopUnlisted(runner: AllocRunner): void {
    if (this.#mayRemove(runner.id)) void this.#stopAndRemove(runner);
    else if (!runner.isTerminal || this.#deps.isRetained(runner.id))
      this.#stopAndKeep(runner, 'that the servers do not know');
  }

  #stopAndKeep(runner: AllocRunner, which: string): void {
    const { directories, logger } = this.#deps;
    if (!isServerTerminal(runner.assigned.allocation)) {
      const fields = { alloc_id: runner.id, directory: directories.root(runner.id) };
      logger.warn(`stopping an allocation ${which}; its data is kept`, fields);
      runner.update(asOrphan(runner.assigned));
    } else if (!runner.isTerminal) {
      // The stop was stored before the agent restarted, and no server will repeat it.
      void runner.abandon();
    }
  }

  async #stopAndRemove(runner: AllocRunner): Promise<void> {
    const { isRetained, isSuspended, table } = this.#deps;
    await runner.abandon();
    // The servers may have been restored in the meantime.
    if (runner.isTerminal && !isSuspended() && !isRetained(runner.id)) await table.remove(runner);
  }
}

/**
 * Whether the servers know that all tasks are dead. An allocation is `failed` as soon as one task fails, while others
 * still run.
 */
const hasEnded = (allocation: Allocation): boolean =>
  isClientTerminal(allocation) &&
  (allocation.clientStatus !== 'failed' || Object.values(allocation.taskStates).every(({ state }) => state === 'dead'));

/** Whether the node itself has reported the end. */
const isFinished = (allocation: Allocation): boolean => hasEnded(allocation) && allocation.clientStatus !== 'lost';

/** The final report of an allocation for which the node has no task state. */
function finalReport({ id, clientStatus, clientDescription, taskStates }: Allocation): AllocReport {
  if (clientStatus !== 'failed') {
    return { id, clientStatus: 'complete', clientDescription: 'All tasks have completed', taskStates };
  }
  const dead = Object.entries(taskStates).map(([name, task]) => [name, { ...task, state: 'dead' }] as const);
  return { id, clientStatus, clientDescription, taskStates: Object.fromEntries(dead) };
}

const ORPHANED = 'alloc is not in the restored state';

/** A stop request that the node gives itself. It is stored like one from the servers. */
const asOrphan = ({ allocation, job }: AssignedAllocation): AssignedAllocation => ({
  allocation: { ...allocation, desiredStatus: 'stop', desiredDescription: ORPHANED },
  job,
  identities: [],
});

/** Whether a restore has undone the stop of an allocation. Tasks that exited by themselves stay dead. */
function isRevived({ assigned, report, isTerminal }: Runner, restored: Allocation): boolean {
  if (!isServerTerminal(assigned.allocation) || isTerminalAllocation(restored)) return false;
  if (!isTerminal) return true;
  const tasks = Object.values(report.taskStates);
  const wasKilled = tasks.some(({ events }) => events.some(({ type }) => type === 'Killing'));
  return report.clientStatus !== 'failed' && (wasKilled || tasks.every(({ startedAtMs }) => startedAtMs === 0));
}

/** The record of a revived allocation: its tasks start from scratch, and drivers must not adopt their previous runs. */
function revivedRecord({ allocation, job, tasks }: Omit<AllocRecord, 'acknowledged'>): AllocRecord {
  const anew = ({ handle, before = {} }: TaskRecord): TaskRecord => ({ state: NEW_TASK, before: handle ?? before });
  const entries = Object.entries(tasks).map(([name, task]) => [name, anew(task)] as const);
  return { allocation, job, tasks: Object.fromEntries(entries), acknowledged: '' };
}

/** Whether two allocations are the same instance of a group, and so must not run at the same time. */
const isSameInstance = (a: Allocation, b: Allocation): boolean => a.namespace === b.namespace && a.name === b.name;

/** Earlier releases ended an allocation whose tasks they could not recover, and left those running. */
function mayHaveAbandonedTasks({ report }: AllocRunner): boolean {
  const states = Object.values(report.taskStates);
  const { type } = TASK_EVENTS.restoreFailed();
  return (
    states.every(({ state }) => state === 'dead') &&
    states.some(({ events }) => events.some((event) => event.type === type))
  );
}
