import type { Allocation, AllocReport, AssignedAllocation, Job } from '@steppe/domain';
import { errorMessage, isClientTerminal, isServerTerminal, isUuid } from '@steppe/domain';
import { clientError } from '../errors.js';
import type { DiskServers } from '../servers/disk-link.js';
import { Handovers } from '../handover/handovers.js';
import type { RegionGuard } from '../region/region-guard.js';
import { asOrphan, isRevived, isSameInstance, revivedRecord } from './restored-allocations.js';
import { AcknowledgementWaits } from './acknowledgement-waits.js';
import type { AllocRecord, AllocStore } from './alloc-record.js';
import type { NodeDeps } from './alloc-parts.js';
import { AllocReporter } from './alloc-reporter.js';
import type { AllocRunnerDeps } from './alloc-runner.js';
import { AllocRunner } from './alloc-runner.js';
import type { WatchedAllocations } from './alloc-watch.js';
import type { AllocationUsage } from './allocation-usage.js';
import { UsageMeter } from './allocation-usage.js';
import { DisconnectStop } from './disconnect-stop.js';
import { EndedAllocations } from '../gc/ended-allocations.js';
import { finalReport, hasEnded } from './final-report.js';
import type { LeftoverAction } from '../gc/leftovers.js';
import { Leftovers } from '../gc/leftovers.js';
import { RecordWriter } from './record-writer.js';
import { hasReservedCores, SharedCores } from './reserved-cores.js';
import { waitForCapacity } from './wait-for-capacity.js';

export interface AllocationsOptions {
  /** `client.max_kill_timeout`. */
  readonly maxKillTimeoutMs: number;
  /** `client.gc_max_allocs`: above this number, the oldest allocations that have ended are removed. */
  readonly maxAllocs: number;
}

export interface AllocationsDeps extends NodeDeps, Pick<AllocRunnerDeps, 'boot'> {
  readonly store: AllocStore;
  /** Without them, only predecessors on this node are waited for and hand over their disks. */
  readonly diskServers?: DiskServers | undefined;
  /** Knows the allocations whose data outlasts a restore; default: none. */
  readonly region?: Pick<RegionGuard, 'isRetained' | 'release'>;
  /** Sends reports to the servers; rejects when they are not accepted. */
  readonly send: (reports: readonly AllocReport[]) => Promise<void>;
}

/** An allocation of this node and its status. */
export interface AllocationState extends AllocReport {
  readonly allocation: Allocation;
  /** The version of the job that it runs. */
  readonly job?: Job;
}

/** Servers that accept a report do so quickly, so the caller waits no longer than a request may take. */
const END_ACKNOWLEDGED_WAIT_MS = 5_000;

interface Held {
  runner: AllocRunner;
  readonly writer: RecordWriter;
  /** Whether it has to be fetched again: for its identity tokens after a restart, or because the state was replaced. */
  isStale: boolean;
}

/**
 * Manages the allocations of this node: applies changes from the servers, restores them after a restart and reports
 * their status.
 */
export class Allocations implements WatchedAllocations {
  readonly handovers: Handovers;
  readonly #options: AllocationsOptions;
  readonly #deps: AllocationsDeps;
  readonly #held = new Map<string, Held>();
  /** `allocModifyIndex` of removed allocations that must not run again, by id. */
  readonly #over = new Map<string, number>();
  readonly #reporter: AllocReporter;
  readonly #disconnect: DisconnectStop;
  readonly #usage: UsageMeter;
  readonly #cores: SharedCores;
  readonly #waits: AcknowledgementWaits;
  readonly #ended: EndedAllocations;
  /** A report has the states of all tasks, so it is built once for changes that happen to them together. */
  readonly #unreported = new Set<AllocRunner>();
  #isFirstHeartbeat = true;
  readonly #leftovers: Leftovers;
  /** Allocations whose records could not be restored. Their data is never removed. */
  readonly #unreadable = new Set<string>();
  /** Runners that a restore has replaced, while their tasks end. */
  readonly #superseded = new Set<AllocRunner>();
  /** Whether nothing is reported or removed until the next list of allocations. */
  #isSuspended = false;
  #isStopping = false;

  constructor(options: AllocationsOptions, deps: AllocationsDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#reporter = new AllocReporter({ ...deps, onAcknowledged: (ids) => this.#acknowledged(ids) });
    this.#waits = new AcknowledgementWaits(deps);
    this.#usage = new UsageMeter(deps);
    this.#cores = new SharedCores({
      ...deps,
      allocations: () => this.#runners().flatMap((runner) => (runner.isTerminal ? [] : [runner.assigned.allocation])),
    });
    this.#disconnect = new DisconnectStop({ ...deps, runners: () => this.#runners() });
    this.handovers = new Handovers({
      ...deps,
      local: (id) => this.#held.get(id)?.runner,
      disks: deps.folders.disks,
      servers: deps.diskServers,
      isSuspended: () => this.#isSuspended,
      onRelease: () => this.#collect(),
    });
    this.#ended = new EndedAllocations({
      runners: () => this.#runners(),
      isAcknowledged: ({ report }) => this.#reporter.isAcknowledged(report),
      isRetained: (id) => this.#isRetained(id),
      isSuspended: () => this.#isSuspended,
      handovers: this.handovers,
      remove: (runner) => this.#discard(runner),
    });
    this.#leftovers = new Leftovers({
      ...deps,
      isHeld: (id) => this.#held.has(id),
      removeNetworks: async (except) =>
        deps.networks.own?.removeOthers?.(deps.node().id, new Set([...this.#held.keys(), ...except])),
    });
  }

  /** Restores the allocations that existed before the agent restarted. */
  async restore(): Promise<void> {
    const { store, logger } = this.#deps;
    for (const { acknowledged, ...record } of await store.load()) {
      const { allocation, job } = record;
      this.#reporter.restore(allocation.id, acknowledged);
      const options = { ...this.#options, record: { ...record, acknowledged } };
      try {
        this.#hold(new AllocRunner({ allocation, job, identities: [] }, options, this.#runnerDeps()), {
          isStale: true,
        });
        logger.info('allocation restored', { alloc_id: allocation.id });
      } catch (error) {
        this.#unreadable.add(allocation.id);
        logger.error('failed to restore allocation', { alloc_id: allocation.id, error: errorMessage(error) });
      }
    }
    for (const { id } of store.unreadable?.() ?? []) this.#unreadable.add(id);
    await this.#leftovers.load();
    this.#cores.reconcile();
    for (const runner of this.#runners()) this.#start(runner);
    this.#disconnect.reconcile();
  }

  /** Ids of all allocations that have data on the node. */
  ids(): readonly string[] {
    return [...this.#held.keys(), ...this.#leftovers.ids];
  }

  /** Stops reporting and collecting, because the servers' state is not the one that the allocations come from. */
  suspend(): void {
    this.#isSuspended = true;
    this.#reporter.close();
  }

  /** Makes the next list replace everything that is known about the servers' state, whatever its indexes. */
  resync(): void {
    this.suspend();
    for (const id of this.#over.keys()) this.#reporter.forget(id);
    this.#over.clear();
    for (const held of this.#held.values()) held.isStale = true;
    this.#leftovers.invalidate();
  }

  outdated(allocs: Readonly<Record<string, number>>): readonly string[] {
    return Object.entries(allocs)
      .filter(([id, index]) => {
        // The servers cannot read this allocation, so they could not send it.
        if (index < 0) return false;
        const held = this.#held.get(id);
        if (held === undefined) return (this.#over.get(id) ?? -1) < index;
        return held.isStale || held.runner.assigned.allocation.allocModifyIndex < index;
      })
      .map(([id]) => id);
  }

  apply(allocs: Readonly<Record<string, number>>, changed: readonly AssignedAllocation[]): void {
    for (const id of this.#over.keys()) {
      if (Object.hasOwn(allocs, id)) continue;
      this.#over.delete(id);
      this.#reporter.forget(id);
    }
    for (const runner of this.#runners()) if (!Object.hasOwn(allocs, runner.id)) this.#unlisted(runner);
    const fresh = changed.map((assigned) => this.#take(assigned)).filter((runner) => runner !== undefined);
    if (fresh.length > 0) this.#cores.reconcile();
    for (const runner of fresh) {
      runner.confirm();
      this.#start(runner);
    }
    if (this.#isSuspended) {
      this.#isSuspended = false;
      this.contact({ isHeartbeat: false, isReconnect: true });
    }
    this.#leftovers.sweepOnce((id) => this.#leftoverAction(id, allocs));
    this.#disconnect.reconcile();
    this.#collect();
  }

  /**
   * A server accepted a registration or heartbeat. @param options - `isReconnect`: the node had been disconnected, and the
   * servers expect reports of all its allocations before they mark it ready
   */
  contact(
    { isHeartbeat, isReconnect }: { readonly isHeartbeat: boolean; readonly isReconnect: boolean },
    heartbeatTtlMs?: number,
  ): void {
    this.#disconnect.contact(heartbeatTtlMs);
    if (this.#isSuspended) return;
    this.#reporter.open();
    // After a start, the agent does not know how long it was disconnected.
    if (isReconnect || (isHeartbeat && this.#isFirstHeartbeat)) {
      this.#reporter.repeat(this.#runners().flatMap((runner) => (runner.isTerminal ? [] : [runner.report])));
    }
    if (isHeartbeat) this.#isFirstHeartbeat = false;
  }

  list(): readonly AllocationState[] {
    return this.#runners().map(({ assigned, report }) => ({
      ...report,
      allocation: assigned.allocation,
      job: assigned.job,
    }));
  }

  /** Current resource usage of the allocation's tasks. Rejects with CLIENT_ALLOC_UNKNOWN. */
  async usage(id: string): Promise<AllocationUsage> {
    return this.#usage.read(this.get(id));
  }

  /** @throws CLIENT_ALLOC_UNKNOWN */
  get(id: string): AllocRunner {
    const held = this.#held.get(id);
    if (held === undefined) {
      throw clientError({ code: 'CLIENT_ALLOC_UNKNOWN', allocId: id }, `Unknown allocation ${JSON.stringify(id)}`);
    }
    return held.runner;
  }

  /**
   * Removes an allocation that has ended, once the servers have acknowledged its end. Kills the poststop tasks of one
   * that they have stopped. Rejects with CLIENT_ALLOC_UNKNOWN, CLIENT_ALLOC_NOT_ENDED.
   */
  async collect(id: string): Promise<void> {
    const runner = this.get(id);
    if (runner.isInPoststop && isServerTerminal(runner.assigned.allocation)) {
      await runner.stop({ noShutdownDelay: true, withoutPoststop: true });
    }
    if (runner.isTerminal) {
      await this.#waits.until(() => this.#ended.isCollectable(runner), END_ACKNOWLEDGED_WAIT_MS);
    }
    if (!this.#ended.isCollectable(runner)) {
      throw clientError(
        { code: 'CLIENT_ALLOC_NOT_ENDED', allocId: id },
        `Allocation ${JSON.stringify(id)} has not ended, or the servers do not take that it has`,
      );
    }
    await this.#discard(runner);
  }

  /**
   * Removes all allocations that have ended, unless a replacement needs their disk. Unlike automatic collection, this
   * includes those that a restore has left behind.
   */
  async collectAll(): Promise<void> {
    await this.#ended.collectAll();
    for (const id of this.#leftovers.ids) {
      if (this.#isSuspended || !this.#isRetained(id)) continue;
      await this.#leftovers.remove(id);
      this.#deps.region?.release(id);
    }
  }

  /** Removes the allocation that ended first. @returns whether there was one */
  collectOldest(): Promise<boolean> {
    return this.#ended.collectOldest(1);
  }

  /** How long it may take to kill all tasks, in milliseconds. */
  get killTimeoutMs(): number {
    return Math.max(0, ...this.#runners().map((runner) => runner.killTimeoutMs));
  }

  /** @param options - `killTasks`: kills the tasks; otherwise they keep running without the agent */
  async stop({ killTasks }: { readonly killTasks: boolean }): Promise<void> {
    const held = [...this.#held.values()];
    this.#disconnect.stop();
    this.#reporter.stop();
    this.handovers.stop();
    const sweeping = this.#leftovers.stop();
    this.#isStopping = true;
    this.#waits.stop();
    if (killTasks) {
      await Promise.all(held.map(({ runner }) => runner.stop({ noShutdownDelay: true, withoutPoststop: true })));
    }
    await Promise.all([...held.map(({ runner }) => runner), ...this.#superseded].map((runner) => runner.detach()));
    await Promise.all([sweeping, ...held.map(({ writer }) => writer.save())]);
    await Promise.all(held.map(({ writer }) => writer.close()));
  }

  #runners(): readonly AllocRunner[] {
    return [...this.#held.values()].map(({ runner }) => runner);
  }

  /** Takes over what the servers say about an allocation. @returns the allocation if it has to be started */
  #take(assigned: AssignedAllocation): AllocRunner | undefined {
    const { allocation } = assigned;
    const { id, allocModifyIndex } = allocation;
    const held = this.#held.get(id);
    if (held !== undefined) {
      held.isStale = false;
      if (isRevived(held.runner, allocation)) return this.#revive(held, assigned);
      held.runner.update(assigned);
      // A restored state may lack an end that its predecessor has acknowledged.
      if (held.runner.isTerminal && !hasEnded(allocation)) this.#reporter.repeat([held.runner.report]);
      return undefined;
    }
    if (!isUuid(id)) {
      this.#deps.logger.warn('ignoring allocation with invalid id', { alloc_id: id });
      return undefined;
    }
    if (isClientTerminal(allocation) || isServerTerminal(allocation)) {
      this.#over.set(id, allocModifyIndex);
      if (!hasEnded(allocation)) void this.#reportUnknownEnd(allocation);
      return undefined;
    }
    const runner = new AllocRunner(assigned, this.#options, this.#runnerDeps());
    this.#hold(runner, { isStale: false });
    return runner;
  }

  /** Reports the end of an allocation that has no record here. Its replacement starts then, so leftover tasks end first. */
  async #reportUnknownEnd(allocation: Allocation): Promise<void> {
    if (this.#leftovers.ids.includes(allocation.id)) await this.#leftovers.stopTasks(allocation.id);
    if (this.#over.has(allocation.id)) this.#reporter.update(finalReport(allocation));
  }

  /** Runs a stopped allocation again, in the directory that it has. */
  #revive(held: Held, assigned: AssignedAllocation): AllocRunner {
    this.#superseded.add(held.runner);
    this.#reporter.forget(held.runner.id);
    const options = { ...this.#options, record: revivedRecord(held.runner.record) };
    const runner = new AllocRunner(assigned, options, this.#runnerDeps());
    held.runner = runner;
    void runner.ended.then(() => this.#freeCores(runner));
    return runner;
  }

  #hold(runner: AllocRunner, { isStale }: { readonly isStale: boolean }): void {
    const record = (): AllocRecord => ({ ...held.runner.record, acknowledged: this.#reporter.digest(runner.id) });
    const held: Held = { runner, writer: new RecordWriter(record, this.#deps), isStale };
    this.#held.set(runner.id, held);
    void runner.ended.then(() => this.#freeCores(runner));
  }

  #freeCores({ assigned }: AllocRunner): void {
    if (hasReservedCores(assigned.allocation)) this.#cores.reconcile();
  }

  #start(runner: AllocRunner): void {
    const { allocation } = runner.assigned;
    // Tasks that an earlier agent has started have their room.
    const isWaiting = runner.report.clientStatus === 'pending';
    const capacity = isWaiting ? this.#capacity(allocation) : undefined;
    runner.start({ capacity });
    if (runner.isTerminal) this.handovers.ended(runner);
  }

  /** Resolves when the node has room for an allocation, and no copy of it from before a restore runs. */
  async #capacity(allocation: Allocation): Promise<void> {
    for (const earlier of this.#superseded) {
      if (earlier.id !== allocation.id) continue;
      await earlier.ended;
      this.#superseded.delete(earlier);
    }
    for (const orphan of this.#runners()) {
      const isCopy = orphan.isEnding && isSameInstance(orphan.assigned.allocation, allocation);
      if (isCopy && this.#isRetained(orphan.id)) await orphan.ended;
    }
    await waitForCapacity(allocation, () => this.#runners(), this.#deps.node);
  }

  #runnerDeps() {
    return {
      ...this.#deps,
      handovers: this.handovers,
      onChange: (runner: AllocRunner) => this.#changed(runner),
      reported: (runner: AllocRunner, timeoutMs: number) =>
        this.#waits.until(() => this.#reporter.areServicesKnown(runner.report), timeoutMs),
    };
  }

  #changed(runner: AllocRunner): Promise<void> {
    const held = this.#held.get(runner.id);
    if (held?.runner !== runner) return Promise.resolve();
    this.#ended.changed(runner);
    if (runner.isTerminal) this.handovers.ended(runner);
    if (!this.#unreported.has(runner)) queueMicrotask(() => this.#report(runner));
    this.#unreported.add(runner);
    return held.writer.save();
  }

  #report(runner: AllocRunner): void {
    this.#unreported.delete(runner);
    if (this.#held.get(runner.id)?.runner === runner) this.#reporter.update(runner.report);
  }

  #leftoverAction(id: string, wanted: Readonly<Record<string, number>>): LeftoverAction {
    if (Object.hasOwn(wanted, id)) return this.#over.has(id) ? 'stop' : 'keep';
    return this.#isRetained(id) || this.#unreadable.has(id) ? 'stop' : 'remove';
  }

  #isRetained(id: string): boolean {
    return this.#deps.region?.isRetained(id) === true;
  }

  /** Saves nothing: an agent that is killed before the next change only repeats these reports. */
  #acknowledged(ids: readonly string[]): void {
    for (const id of ids) {
      const held = this.#held.get(id);
      if (held !== undefined) this.#ended.changed(held.runner);
    }
    this.#waits.acknowledged();
    this.#collect();
  }

  /** Stops an allocation that the servers do not list. Its data is removed only if they have deleted it. */
  #unlisted(runner: AllocRunner): void {
    if (!this.#isRetained(runner.id)) void this.#end(runner);
    else if (!isServerTerminal(runner.assigned.allocation)) {
      const fields = { alloc_id: runner.id, directory: this.#deps.folders.root(runner.id) };
      this.#deps.logger.warn('stopping an allocation that the restored state does not have; its data is kept', fields);
      runner.update(asOrphan(runner.assigned));
    } else if (!runner.isTerminal) {
      // An earlier agent has stored the order, and no server will repeat it.
      void runner.abandon();
    }
  }

  /** Ends an allocation that the servers have deleted, in the same way as a stopped one, and removes it. */
  async #end(runner: AllocRunner): Promise<void> {
    await runner.abandon();
    // A restore may have come in the meantime.
    if (runner.isTerminal && !this.#isSuspended && !this.#isRetained(runner.id)) await this.#remove(runner);
  }

  /** Removes the oldest ended allocations when there are more than `maxAllocs`. */
  #collect(): void {
    const over = this.#held.size - this.#options.maxAllocs;
    if (over > 0 && !this.#isStopping) void this.#ended.collectOldest(over);
  }

  /** Removes an allocation that the servers still have, and remembers not to run it again. */
  async #discard(runner: AllocRunner): Promise<void> {
    this.#over.set(runner.id, runner.assigned.allocation.allocModifyIndex);
    await this.#remove(runner);
  }

  async #remove(runner: AllocRunner): Promise<void> {
    const held = this.#held.get(runner.id);
    if (held?.runner !== runner) return;
    this.#held.delete(runner.id);
    this.#reporter.forget(runner.id);
    const { folders, store, logger } = this.#deps;
    try {
      // Waits for a save in progress, which would otherwise create the record again.
      await held.writer.close();
      await folders.remove(runner.id);
      await store.remove(runner.id);
      this.#deps.region?.release(runner.id);
      logger.info('allocation removed', { alloc_id: runner.id });
    } catch (error) {
      logger.warn('failed to remove allocation', { alloc_id: runner.id, error: errorMessage(error) });
    }
  }
}
