import type { Allocation, Node } from '@steppe/domain';
import {
  capacityOf,
  isClientTerminal,
  reservationOf,
  USAGE_INTERVAL_MS,
  type Amounts,
  type UsagePoint,
  type UsageReport,
} from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { eachInSteps, SharedSteps, type Steps } from '@steppe/runtime/internal';
import type { Commit, StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODES } from '@steppe/state/internal';
import { parentKeyOf } from '../launches/parent-key.js';
import { UsageTally } from './usage-tally.js';

/** The tallies of a job and, for a launched job, of its parent. */
type JobTallies = readonly UsageTally[];

interface NodeReport {
  /** Unix milliseconds. */
  readonly atMs: number;
  /** Monotonic milliseconds. */
  readonly expiresMs: number;
  readonly host: Amounts;
  readonly allocations: Map<string, Amounts & { readonly tallies: JobTallies }>;
}

/** In larger regions, nodes report less often than they sample, since each call costs the leader CPU time. */
const REPORTS_PER_SAMPLE = 250;
const MAX_REPORT_INTERVAL_MS = 60_000;
/** Keeps the sums of a job exact, whatever capacity a node claims. */
const MAX_AMOUNTS: Amounts = { cpuMhz: 2 ** 30, memoryBytes: 2 ** 46 };
const NO_ALLOCATIONS = new UsageTally();

/** Current usage by node and by job: what the state reserves, and what nodes have reported. */
export class UsageLedger {
  readonly #clock: Clock;
  readonly #byNode = new Map<string, UsageTally>();
  readonly #byJob = new Map<string, UsageTally>();
  readonly #reports = new Map<string, NodeReport>();
  readonly #loading: SharedSteps<void>;
  readonly #createdMs: number;
  #snapshot: StateSnapshot;
  #isLoaded = false;

  constructor(snapshot: StateSnapshot, clock: Clock) {
    this.#snapshot = snapshot;
    this.#clock = clock;
    this.#createdMs = clock.monotonic();
    this.#loading = new SharedSteps(this.#load(snapshot));
  }

  /** Counts the allocations of the first snapshot. Reservations are incomplete until this has ended. */
  load(): Steps<void> {
    return this.#loading.join();
  }

  /** How often each node should report. */
  get reportIntervalMs(): number {
    const samples = Math.max(1, Math.ceil(this.#snapshot.count(NODES) / REPORTS_PER_SAMPLE));
    return Math.min(samples * USAGE_INTERVAL_MS, MAX_REPORT_INTERVAL_MS);
  }

  apply({ mutations }: Commit, after: StateSnapshot): void {
    const before = this.#snapshot;
    this.#snapshot = after;
    // A set, because a commit may write a row more than once.
    const ids = new Set<string>();
    for (const { table, key } of mutations) if (table === ALLOCATIONS.name) ids.add(key);
    for (const id of ids) {
      const [old, current] = [holding(before.get(ALLOCATIONS, id)), holding(after.get(ALLOCATIONS, id))];
      if (old !== undefined && current !== undefined && old.allocatedResources === current.allocatedResources) continue;
      if (current !== undefined) this.#reserve(current, 1);
      else if (old !== undefined) this.#dropMeasurement(old.nodeId, id);
      if (old !== undefined) this.#reserve(old, -1);
    }
  }

  /** Replaces the last report of a node. Ignores allocations that are not its own, or have ended. */
  report(node: Node, { host, allocations }: UsageReport): void {
    this.#dropReport(node.id);
    const capacity = clamped(capacityOf(node.resources), MAX_AMOUNTS);
    const accepted: NodeReport['allocations'] = new Map();
    for (const reported of allocations) {
      const allocation = holding(this.#snapshot.get(ALLOCATIONS, reported.id));
      if (allocation?.nodeId !== node.id || accepted.has(allocation.id)) continue;
      const { cpuMhz, memoryBytes } = clamped(reported, capacity);
      const measured = {
        cpuMhz,
        memoryBytes,
        tallies: jobKeysOf(allocation).map((key) => ensureTally(this.#byJob, key)),
      };
      for (const tally of measured.tallies) tally.use(measured, 1);
      accepted.set(allocation.id, measured);
    }
    // One report may be lost; the node then tries again with each sample.
    const expiresMs = this.#clock.monotonic() + this.reportIntervalMs + 2 * USAGE_INTERVAL_MS;
    const atMs = this.#clock.now();
    this.#reports.set(node.id, { atMs, expiresMs, host: clamped(host, capacity), allocations: accepted });
  }

  /** Forgets the reports of silent nodes. */
  *expire(): Steps<void> {
    const nowMs = this.#clock.monotonic();
    yield* eachInSteps(this.#reports, ([id, { expiresMs }]) => {
      if (expiresMs <= nowMs) this.#dropReport(id);
    });
  }

  /** Keys of the jobs whose allocations, or whose children's, hold resources. */
  activeJobs(): Iterable<string> {
    return this.#byJob.keys();
  }

  isActive(key: string): boolean {
    return this.#byJob.has(key);
  }

  ofJob(key: string): UsagePoint {
    return (this.#byJob.get(key) ?? NO_ALLOCATIONS).point(this.#hasHeardAll);
  }

  /** `atMs` is the time of the node's report, or now if there is none. */
  ofNode({ id, status, resources }: Node): UsagePoint & { readonly atMs: number } {
    const report = status === 'down' ? undefined : this.#currentReport(id);
    const point = hostPoint(report?.host, this.#byNode.get(id) ?? NO_ALLOCATIONS, capacityOf(resources));
    return { ...point, atMs: report?.atMs ?? this.#clock.now() };
  }

  /** The sum of the nodes that are ready. */
  ofRegion(): UsagePoint {
    const [used, reserved, total] = [noAmounts(), noAmounts(), noAmounts()];
    let [ready, measured] = [0, 0];
    for (const { id, status, resources } of this.#snapshot.rows(NODES)) {
      if (status !== 'ready') continue;
      ready += 1;
      add(total, capacityOf(resources));
      add(reserved, this.#byNode.get(id) ?? NO_ALLOCATIONS);
      const report = this.#currentReport(id);
      if (report === undefined) continue;
      measured += 1;
      add(used, report.host);
    }
    const isKnown = measured > 0 && (measured === ready || this.#hasHeardAll);
    return hostPoint(isKnown ? used : undefined, reserved, total);
  }

  /** Whether every node has had its turn. Until then, a partial sum would look like a drop in usage. */
  get #hasHeardAll(): boolean {
    return this.#clock.monotonic() - this.#createdMs >= this.reportIntervalMs + USAGE_INTERVAL_MS;
  }

  #currentReport(nodeId: string): NodeReport | undefined {
    const report = this.#reports.get(nodeId);
    return report !== undefined && report.expiresMs > this.#clock.monotonic() ? report : undefined;
  }

  /** Commits are applied meanwhile, since the order of additions does not matter. */
  *#load(snapshot: StateSnapshot): Steps<void> {
    yield* eachInSteps(snapshot.range(ALLOCATIONS), (allocation) => {
      if (!isClientTerminal(allocation)) this.#reserve(allocation, 1);
    });
    this.#isLoaded = true;
    for (const tallies of [this.#byNode, this.#byJob]) {
      for (const [key, { count }] of tallies) if (count === 0) tallies.delete(key);
    }
  }

  #reserve(allocation: Allocation, sign: 1 | -1): void {
    const reservation = reservationOf(Object.values(allocation.allocatedResources?.tasks ?? {}));
    const count = (tallies: Map<string, UsageTally>, key: string): void => {
      const tally = ensureTally(tallies, key);
      tally.reserve(reservation, sign);
      if (tally.count === 0 && this.#isLoaded) tallies.delete(key);
    };
    count(this.#byNode, allocation.nodeId);
    for (const key of jobKeysOf(allocation)) count(this.#byJob, key);
  }

  #dropReport(nodeId: string): void {
    for (const measured of this.#reports.get(nodeId)?.allocations.values() ?? []) {
      for (const tally of measured.tallies) tally.use(measured, -1);
    }
    this.#reports.delete(nodeId);
  }

  #dropMeasurement(nodeId: string, id: string): void {
    const allocations = this.#reports.get(nodeId)?.allocations;
    const measured = allocations?.get(id);
    if (measured === undefined) return;
    for (const tally of measured.tallies) tally.use(measured, -1);
    allocations?.delete(id);
  }
}

const holding = (allocation: Allocation | undefined): Allocation | undefined =>
  allocation === undefined || isClientTerminal(allocation) ? undefined : allocation;

function jobKeysOf({ namespace, jobId }: Allocation): readonly string[] {
  const key = jobKey({ namespace, id: jobId });
  const parent = jobId.includes('/') ? parentKeyOf(key) : undefined;
  return parent === undefined ? [key] : [key, parent];
}

function ensureTally(tallies: Map<string, UsageTally>, key: string): UsageTally {
  const known = tallies.get(key);
  if (known !== undefined) return known;
  const tally = new UsageTally();
  tallies.set(key, tally);
  return tally;
}

const clamped = ({ cpuMhz, memoryBytes }: Amounts, max: Amounts): Amounts => ({
  cpuMhz: Math.max(0, Math.min(cpuMhz, max.cpuMhz)),
  memoryBytes: Math.max(0, Math.min(memoryBytes, max.memoryBytes)),
});

type Sum = { -readonly [Key in keyof Amounts]: number };

const noAmounts = (): Sum => ({ cpuMhz: 0, memoryBytes: 0 });

function add(sum: Sum, { cpuMhz, memoryBytes }: Amounts): void {
  sum.cpuMhz += cpuMhz;
  sum.memoryBytes += memoryBytes;
}

const hostPoint = (used: Amounts | undefined, reserved: Amounts, total: Amounts): UsagePoint => ({
  cpu: { used: used?.cpuMhz ?? null, reserved: reserved.cpuMhz, total: total.cpuMhz },
  memory: { used: used?.memoryBytes ?? null, reserved: reserved.memoryBytes, total: total.memoryBytes },
});
