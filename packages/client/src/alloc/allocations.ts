import type { Allocation, AllocReport, AssignedAllocation, Job } from '@steppe/domain';
import { raceDeadline } from '@steppe/runtime/internal';
import { clientError } from '../errors.js';
import { AllocCollector } from '../gc/alloc-collector.js';
import { Leftovers } from '../gc/leftovers.js';
import { Handovers } from '../handover/handovers.js';
import type { ContactKind } from '../heartbeat/heartbeat-loop.js';
import { runsIngress } from '../ingress/ingress-allocations.js';
import type { IngressPorts } from '../ingress/ingress-ports.js';
import { DeferredStops } from '../prefetch/deferred-stops.js';
import type { RegionGuard } from '../region/region-guard.js';
import type { DiskServers } from '../servers/disk-link.js';
import { AcknowledgementWaits } from './acknowledgement-waits.js';
import type { NodeDeps } from './alloc-parts.js';
import { AllocReconciler } from './alloc-reconciler.js';
import type { AllocRecord, AllocStore } from './alloc-record.js';
import { AllocReporter } from './alloc-reporter.js';
import { AllocRunner, type AllocRunnerDeps } from './alloc-runner.js';
import { AllocTable, type AllocIndexes } from './alloc-table.js';
import type { WatchedAllocations } from './alloc-watch.js';
import { UsageMeter, type AllocationUsage } from './allocation-usage.js';
import { DisconnectStop } from './disconnect-stop.js';
import type { CsiHost, CsiService } from '../volumes/csi-service.js';

export interface AllocationsOptions {
  /** `client.max_kill_timeout`. */
  readonly maxKillTimeoutMs: number;
  /** `client.gc_max_allocs`: above this number, the oldest allocations that have ended are removed. */
  readonly maxAllocs: number;
  /** `client.prefetch_images`; default true. */
  readonly prefetchImages?: boolean;
}

export interface AllocationsDeps extends NodeDeps, Pick<AllocRunnerDeps, 'boot'> {
  readonly store: AllocStore;
  /** Guards the ports of the ingress. If it is absent, they are treated like any other port. */
  readonly ingressPorts?: IngressPorts;
  readonly csi?: Pick<CsiService, 'release'> | undefined;
  /** Without them, only predecessors on this node are waited for and hand over their disks. */
  readonly diskServers?: DiskServers | undefined;
  /** Knows the allocations whose data only an operator may remove; default: none. */
  readonly region?: Pick<RegionGuard, 'isRetained' | 'retain' | 'release'>;
  /** Sends reports to the servers; rejects when they are not accepted. */
  readonly send: (reports: readonly AllocReport[]) => Promise<void>;
}

/** An allocation of this node and its status. */
export interface AllocationState extends AllocReport {
  readonly allocation: Allocation;
  /** The version of the job that it runs. */
  readonly job?: Job;
}

/** How long a stop waits for hooks that ignore their signal. */
const RELEASE_TIMEOUT_MS = 2_000;
/** The leader, the other tasks, and sidecars stop one after the other. */
const STOP_WAVES = 3;
/** How long a shutdown waits for drivers, in addition to the kill timeouts. */
const HALT_GRACE_MS = 20_000;
/** How long a shutdown waits for CSI plugins to unmount volumes. */
const UNMOUNT_TIMEOUT_MS = 15_000;

/** The allocations of this node: connects their runners to reconciliation, status reports and garbage collection. */
export class Allocations implements WatchedAllocations {
  readonly handovers: Handovers;
  readonly #options: AllocationsOptions;
  readonly #deps: AllocationsDeps;
  readonly #table: AllocTable;
  readonly #reconciler: AllocReconciler;
  readonly #collector: AllocCollector<AllocRunner>;
  readonly #leftovers: Leftovers;
  readonly #reporter: AllocReporter;
  readonly #waits: AcknowledgementWaits;
  readonly #disconnect: DisconnectStop;
  readonly #usage: UsageMeter;
  /** `undefined` if images are not prefetched. */
  readonly #deferredStops: DeferredStops | undefined;
  /** A report has the states of all tasks, so changes in the same tick share one. */
  readonly #unreported = new Set<AllocRunner>();
  #isFirstHeartbeat = true;
  /** Whether nothing is reported or removed until the next list of allocations. */
  #isSuspended = false;
  #isRestored = false;
  #isStopping = false;
  #isShuttingDown = false;

  constructor(options: AllocationsOptions, deps: AllocationsDeps) {
    this.#options = options;
    this.#deps = deps;
    const reporter = new AllocReporter({ ...deps, onAcknowledged: (ids) => this.#handleAcknowledged(ids) });
    const table = new AllocTable({ ...deps, reporter });
    const runners = (): readonly AllocRunner[] => table.runners();
    const isRetained = (id: string): boolean => deps.region?.isRetained(id) === true;
    const isSuspended = (): boolean => this.#isSuspended;
    this.#reporter = reporter;
    this.#table = table;
    this.#waits = new AcknowledgementWaits(deps);
    this.#usage = new UsageMeter(deps);
    this.#disconnect = new DisconnectStop({ ...deps, runners });
    this.#deferredStops = options.prefetchImages === false ? undefined : new DeferredStops({ ...deps, table });
    this.handovers = new Handovers({
      ...deps,
      local: (id) => table.get(id),
      disks: deps.directories.disks,
      servers: deps.diskServers,
      isSuspended,
      onRelease: () => this.#collectExcess(),
    });
    this.#leftovers = new Leftovers({
      ...deps,
      hasRunner: (id) => table.get(id) !== undefined,
      detachNetwork: (id) => void deps.networks.cni?.detach(id),
      removeNetworks: async (except) => {
        const known = new Set([...table.ids(), ...except]);
        const { own, engineForwarding, cni } = deps.networks;
        // Not awaited, because a plugin may hang. Each attachment has pinned its namespace.
        void cni?.detachOthers((id) => table.get(id) !== undefined || except.includes(id));
        await Promise.all([own, engineForwarding].map(async (each) => each?.removeOthers?.(deps.node().id, known)));
      },
    });
    const shared = { handovers: this.handovers, leftovers: this.#leftovers, isRetained, isSuspended };
    this.#collector = new AllocCollector({
      ...shared,
      runners,
      isAcknowledged: ({ report }) => reporter.isAcknowledged(report),
      waitUntil: (isMet, timeoutMs) => this.#waits.until(isMet, timeoutMs),
      release: (id) => deps.region?.release(id),
      remove: (runner) => table.discard(runner),
    });
    this.#reconciler = new AllocReconciler({
      ...deps,
      ...shared,
      table,
      reporter,
      retain: (id) => deps.region?.retain(id),
      createRunner: (assigned, record) => this.#createRunner(assigned, record),
    });
  }

  /** Restores the allocations that existed before the agent restarted. */
  async restore(): Promise<void> {
    await this.#deps.ingressPorts?.load();
    await this.#deps.privatePorts?.load();
    await this.#reconciler.restore();
    this.#deps.privatePorts?.prune();
    this.#deps.ingressPorts?.follow();
    this.#isRestored = true;
    this.#disconnect.reconcile();
  }

  get ingressPorts(): IngressPorts | undefined {
    return this.#deps.ingressPorts;
  }

  /** Ids of all allocations that have data on the node. */
  ids(): readonly string[] {
    return [...this.#table.ids(), ...this.#leftovers.ids];
  }

  phaseOf(id: string): ReturnType<CsiHost['allocationPhase']> {
    const runner = this.#table.get(id);
    if (runner === undefined) return this.#isRestored && !this.#leftovers.mayHaveTasks(id) ? 'ended' : 'active';
    return runner.isTerminal ? 'ended' : runner.isEnding ? 'stopping' : 'active';
  }

  /** Stops reporting and collecting, because the servers' state is not the one that the allocations come from. */
  suspend(): void {
    this.#isSuspended = true;
    this.#reporter.close();
  }

  /** Makes the next list replace everything that is known about the servers' state, whatever its indexes. */
  resync(): void {
    this.suspend();
    this.#table.invalidate();
    this.#leftovers.invalidate();
  }

  /** Leaves the allocations to another machine that runs as this node. Their data stays. */
  surrender({ stopsTasks }: { readonly stopsTasks: boolean }): void {
    this.suspend();
    // On a copy, `stop_on_client_after` would start the poststop tasks of the original.
    this.#disconnect.stop();
    if (stopsTasks) this.#reconciler.surrender();
  }

  outdated(allocs: AllocIndexes): readonly string[] {
    return this.#table.outdated(allocs);
  }

  apply(allocs: AllocIndexes, changed: readonly AssignedAllocation[], deleted: readonly string[] = []): void {
    this.#reconciler.apply(allocs, this.#deferredStops?.intercept(allocs, changed) ?? changed, deleted);
    this.#deferredStops?.reconcile(allocs);
    if (this.#isSuspended) {
      this.#isSuspended = false;
      this.contact({ isHeartbeat: false, isReconnect: true });
    }
    this.#leftovers.sweepOnce((id) => this.#reconciler.leftoverAction(id, allocs));
    this.#disconnect.reconcile();
    this.#collectExcess();
  }

  expectIngress(isExpected: boolean): void {
    this.#deps.ingressPorts?.update(isExpected);
  }

  /**
   * Called when a server has accepted a registration or heartbeat. After a reconnect, the servers expect reports of all
   * allocations before they mark the node ready.
   */
  contact({ isHeartbeat, isReconnect }: ContactKind, heartbeatTtlMs?: number): void {
    this.#disconnect.contact(heartbeatTtlMs);
    if (this.#isSuspended) return;
    this.#reporter.open();
    // After a start, the agent does not know how long it was disconnected.
    if (isReconnect || (isHeartbeat && this.#isFirstHeartbeat)) {
      this.#reporter.repeat(this.#table.runners().flatMap((runner) => (runner.isTerminal ? [] : [runner.report])));
    }
    if (isHeartbeat) this.#isFirstHeartbeat = false;
  }

  list(): readonly AllocationState[] {
    return this.#table.runners().map(({ assigned, report }) => ({
      ...report,
      allocation: assigned.allocation,
      job: assigned.job,
    }));
  }

  runners(): readonly AllocRunner[] {
    return this.#table.runners();
  }

  /** Current resource usage of the allocation's tasks. Rejects with CLIENT_ALLOC_UNKNOWN. */
  async usage(id: string): Promise<AllocationUsage> {
    return this.#usage.read(this.get(id));
  }

  /** @throws CLIENT_ALLOC_UNKNOWN */
  get(id: string): AllocRunner {
    const runner = this.#table.get(id);
    if (runner === undefined) {
      throw clientError({ code: 'CLIENT_ALLOC_UNKNOWN', allocId: id }, `Unknown allocation ${JSON.stringify(id)}`);
    }
    return runner;
  }

  /** Removes a terminal allocation. Rejects with CLIENT_ALLOC_UNKNOWN, CLIENT_ALLOC_NOT_ENDED. */
  async collect(id: string): Promise<void> {
    await this.#collector.collect(this.get(id));
  }

  collectAll(): Promise<void> {
    return this.#collector.collectAll();
  }

  /** Removes the allocation that ended first. @returns whether there was one */
  collectOldest(): Promise<boolean> {
    return this.#collector.collectOldest();
  }

  /** How long it may take to kill all tasks, in milliseconds. */
  get killTimeoutMs(): number {
    const { plugins, others } = splitPlugins(this.#table.runners());
    return longestKillMs(others) + longestKillMs(plugins);
  }

  /** From now on no task starts, and allocations that are restored or received are halted. */
  beginShutdown(): void {
    this.#isShuttingDown = true;
    this.#deferredStops?.close();
    this.#disconnect.stop();
    this.#waits.stop();
  }

  /** Stops all tasks for a shutdown of the machine, without ending their allocations. @returns whether all stopped in time */
  async halt(): Promise<boolean> {
    const { clock, csi, logger } = this.#deps;
    this.beginShutdown();
    logger.info('stopping all tasks until the next start of the agent');
    const { plugins, others } = splitPlugins([...this.#table.runners(), ...this.#reconciler.superseded]);
    const left = await this.#halt(others);
    if (plugins.length === 0) return left.size === 0;
    const halted = others.filter((runner) => !left.has(runner)).map(({ id }) => id);
    await raceDeadline({ clock, timeoutMs: UNMOUNT_TIMEOUT_MS }, (signal) => csi?.release(halted, signal)).catch(() =>
      logger.warn('CSI volumes were not unmounted in time'),
    );
    return (await this.#halt(plugins)).size + left.size === 0;
  }

  /** @returns the runners that did not stop in time */
  async #halt(runners: readonly AllocRunner[]): Promise<ReadonlySet<AllocRunner>> {
    const { clock, logger } = this.#deps;
    const left = new Set(runners);
    const limitMs = Math.min(longestKillMs(runners), STOP_WAVES * this.#options.maxKillTimeoutMs) + HALT_GRACE_MS;
    await raceDeadline({ clock, timeoutMs: limitMs }, () =>
      Promise.all([...left].map((runner) => runner.halt().then(() => left.delete(runner)))),
    ).catch(() => undefined);
    for (const { id } of left) logger.error('tasks did not stop in time', { alloc_id: id, timeout_ms: limitMs });
    return left;
  }

  /** @param options - `killTasks`: kills the tasks; otherwise they keep running without the agent */
  async stop({ killTasks }: { readonly killTasks: boolean }): Promise<void> {
    const [runners, writers] = [this.#table.runners(), this.#table.writers()];
    this.#disconnect.stop();
    this.#reporter.stop();
    this.handovers.stop();
    this.#deferredStops?.close();
    const sweeping = this.#leftovers.stop();
    this.#isStopping = true;
    this.#waits.stop();
    if (killTasks) {
      await Promise.all(runners.map((runner) => runner.stop({ noShutdownDelay: true, withoutPoststop: true })));
    }
    const all = [...runners, ...this.#reconciler.superseded];
    await Promise.all(all.map((runner) => runner.detach()));
    await this.#deps.ingressPorts?.stop({ release: killTasks });
    await this.#deps.privatePorts?.stop();
    await Promise.all([sweeping, ...writers.map((writer) => writer.save())]);
    await Promise.all(writers.map((writer) => writer.close()));
    await this.#waitUntilReleased(all);
  }

  /** A hook that was interrupted holds its sockets and timers until its call has settled. */
  async #waitUntilReleased(runners: readonly AllocRunner[]): Promise<void> {
    const { clock, logger } = this.#deps;
    await raceDeadline({ clock, timeoutMs: RELEASE_TIMEOUT_MS }, () =>
      Promise.all(runners.map((runner) => runner.waitUntilReleased())),
    ).catch(() => logger.warn('a hook is still running, although its task has been released'));
  }

  #createRunner(assigned: AssignedAllocation, record: AllocRecord | undefined): AllocRunner {
    return new AllocRunner(
      assigned,
      { ...this.#options, ...(record && { record }) },
      {
        ...this.#deps,
        handovers: this.handovers,
        onChange: (runner) => this.#handleChanged(runner),
        isShuttingDown: () => this.#isShuttingDown,
        reported: (runner, timeoutMs) =>
          this.#waits.until(() => this.#reporter.areServicesKnown(runner.report), timeoutMs),
      },
    );
  }

  #handleChanged(runner: AllocRunner): Promise<void> {
    if (!this.#table.isCurrent(runner)) return Promise.resolve();
    this.#collector.changed(runner);
    this.#deferredStops?.changed(runner);
    if (runner.isTerminal) this.handovers.ended(runner);
    if (runsIngress(runner)) this.#deps.ingressPorts?.update();
    this.#deps.privatePorts?.changed(runner.assigned);
    if (!this.#unreported.has(runner)) queueMicrotask(() => this.#report(runner));
    this.#unreported.add(runner);
    return this.#table.save(runner.id);
  }

  #report(runner: AllocRunner): void {
    this.#unreported.delete(runner);
    if (this.#table.isCurrent(runner)) this.#reporter.update(runner.report);
  }

  /** Saves nothing: an agent that is killed before the next change only repeats these reports. */
  #handleAcknowledged(ids: readonly string[]): void {
    for (const id of ids) {
      const runner = this.#table.get(id);
      if (runner !== undefined) this.#collector.changed(runner);
    }
    this.#waits.handleAcknowledged();
    this.#collectExcess();
  }

  /** Removes the oldest terminal allocations while there are more than `maxAllocs`. */
  #collectExcess(): void {
    const excess = this.#table.size - this.#options.maxAllocs;
    if (excess > 0 && !this.#isStopping) void this.#collector.collectExcess(excess);
  }
}

/** CSI plugins stop last, because the other allocations need them to unmount their volumes. */
const splitPlugins = (runners: readonly AllocRunner[]): Record<'plugins' | 'others', readonly AllocRunner[]> => ({
  plugins: runners.filter(({ hasCsiPlugin }) => hasCsiPlugin),
  others: runners.filter(({ hasCsiPlugin }) => !hasCsiPlugin),
});

const longestKillMs = (runners: readonly AllocRunner[]): number =>
  Math.max(0, ...runners.map(({ killTimeoutMs }) => killTimeoutMs));
