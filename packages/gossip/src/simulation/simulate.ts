import type { MemberlistTiming } from '../memberlist/options.js';
import { suspicionBounds } from '../memberlist/suspicion.js';
import { GOSSIP_METRICS } from '../metrics.js';
import type { SerfEvent } from '../serf/serf-event.js';
import { CountingMetrics } from './counting-metrics.js';
import { expectedDetection, expectedDisseminationMs } from './expectations.js';
import { SerfCluster, type SerfMember } from './serf-cluster.js';
import { simHost } from './sim-cluster.js';
import type { LinkConditions } from './link-conditions.js';
import { distributionOf, type SimulationReport, type TrafficRate } from './simulation-report.js';

/** A temporary partition. */
export interface SimulatedPartition {
  /** Number of members on the smaller side, taken from the end of the list. */
  readonly members: number;
  readonly startMs: number;
  readonly lengthMs: number;
}

/**
 * Options of one run. Times are milliseconds of virtual time from the start, or, in a join storm, from the end of the
 * last join.
 */
export interface SimulationOptions {
  readonly nodes: number;
  readonly seed: number;
  readonly timing: MemberlistTiming;
  readonly durationMs: number;
  readonly network?: Partial<LinkConditions>;
  /** Starts with members that all join at once instead of a long-established pool. Default: no. */
  readonly joinStorm?: boolean;
  readonly partitions?: readonly SimulatedPartition[];
  /** Members that are killed at the same time. The first three, through which the others join, are never killed. */
  readonly kill?: { readonly members: number; readonly atMs: number };
  /** Members with delayed incoming traffic: the first ones after those that are killed. */
  readonly slow?: { readonly members: number; readonly delayMs: number };
  /** Number of user events, evenly distributed over the run. */
  readonly events?: number;
}

const MAX_CONVERGENCE_MS = 300_000;
const STEP_MS = 100;
/** Number of members that are never killed. */
const SAFE = 3;

/**
 * Runs the production code of a whole pool in virtual time. Deterministic: the same options produce the same report.
 */
export async function simulate(options: SimulationOptions): Promise<SimulationReport> {
  const run = new SimulationRun(options);
  return run.report();
}

class SimulationRun {
  readonly #options: SimulationOptions;
  readonly #metrics = new CountingMetrics();
  #cluster!: SerfCluster;
  /** Killed members, with the time of their death and the times at which others noticed. */
  readonly #killed = new Map<string, { readonly atMs: number; readonly seenMs: number[] }>();
  readonly #falselyDead = new Set<string>();
  #falseDeathReports = 0;
  #cutOffReports = 0;
  #lateCutOffReports = 0;
  readonly #sent = new Map<string, { readonly atMs: number; readonly heardBy: Map<string, number> }>();
  #eventsRepeated = 0;
  readonly #openPartitions = new Set<readonly string[]>();
  readonly #healing: { readonly index: number; readonly sinceMs: number }[] = [];
  readonly #healedMs: (number | undefined)[];
  /**
   * Wall clock. If a running member is declared dead because of a suspicion from before this time, a partition was the
   * cause.
   */
  #partitionEchoMs = -Infinity;
  readonly #declaredCutOff = new Set<string>();

  constructor(options: SimulationOptions) {
    this.#options = options;
    this.#healedMs = (options.partitions ?? []).map(() => undefined);
  }

  async report(): Promise<SimulationReport> {
    const { nodes, seed, timing, durationMs, network, slow, kill, joinStorm = false } = this.#options;
    const cluster = await SerfCluster[joinStorm ? 'start' : 'established']({
      size: nodes,
      seed,
      options: { memberlist: timing },
      keepEvents: false,
      handOver: true,
      metrics: () => this.#metrics,
      onEvent: (observer, event) => this.#noteEvent(observer, event),
      ...(network && { network }),
    });
    this.#cluster = cluster;
    if (slow !== undefined) {
      const first = SAFE + (kill?.members ?? 0);
      for (const { host } of this.#among(first, slow.members)) cluster.network.slow(host, slow.delayMs);
    }
    const joining = joinStorm ? await this.#measureJoin() : {};
    const [packets, bytes] = this.#totals();
    this.#plan();
    await this.#advance(durationMs);
    const traffic = this.#traffic(packets, bytes, durationMs);
    const { minMs, maxMs } = suspicionBounds(nodes, timing);
    const report: SimulationReport = {
      nodes,
      seed,
      durationMs,
      start: joinStorm ? 'join storm' : 'established pool',
      ...joining,
      ...this.#detections(),
      expectedDetection: expectedDetection(nodes, timing),
      suspicion: { minMs, maxMs },
      falseSuspicions: this.#falseSuspicions(),
      falseDeaths: this.#falselyDead.size,
      falseDeathReports: this.#falseDeathReports,
      cutOffReports: this.#cutOffReports,
      lateCutOffReports: this.#lateCutOffReports,
      refutations: this.#metrics.sum(GOSSIP_METRICS.refutations),
      healedMs: this.#healedMs,
      ...this.#disseminations(),
      expectedDisseminationMs: expectedDisseminationMs(nodes, timing),
      traffic,
      quietPacketsPerSecond: 2_000 / timing.probeIntervalMs,
    };
    await cluster.stop();
    return report;
  }

  async #measureJoin(): Promise<Pick<SimulationReport, 'convergedMs' | 'joinTraffic'>> {
    const convergedMs = await this.#converge();
    const joinTraffic = this.#traffic(0, 0, this.#cluster.clock.monotonic());
    return { ...(convergedMs !== undefined && { convergedMs }), joinTraffic };
  }

  async #converge(): Promise<number | undefined> {
    const cluster = this.#cluster;
    const start = cluster.clock.monotonic();
    try {
      await cluster.joinAll(Math.max(1_000, this.#options.nodes), MAX_CONVERGENCE_MS);
      await cluster.until(() => cluster.isConverged(), MAX_CONVERGENCE_MS, STEP_MS);
      return cluster.clock.monotonic() - start;
    } catch {
      // Not in time: the report says so, and everything after it is still measured.
      return undefined;
    }
  }

  #plan(): void {
    const { kill, partitions = [], events = 0, durationMs } = this.#options;
    const { clock } = this.#cluster;
    if (kill !== undefined) clock.setTimer(kill.atMs, () => this.#kill(kill.members));
    partitions.forEach(({ members, startMs, lengthMs }, index) => {
      const all = this.#cluster.members;
      const hosts = all.slice(all.length - Math.min(members, all.length)).map(({ host }) => host);
      clock.setTimer(startMs, () => this.#changePartitions(() => this.#openPartitions.add(hosts)));
      clock.setTimer(startMs + lengthMs, () => {
        this.#changePartitions(() => this.#openPartitions.delete(hosts));
        this.#healing.push({ index, sinceMs: clock.monotonic() });
        this.#partitionEchoMs = clock.now() + suspicionBounds(all.length, this.#options.timing).minMs;
      });
    });
    for (let i = 0; i < events; i += 1) clock.setTimer((durationMs * (i + 1)) / (events + 1), () => this.#send(i));
  }

  async #advance(durationMs: number): Promise<void> {
    const { clock } = this.#cluster;
    const end = clock.monotonic() + durationMs;
    while (clock.monotonic() < end) {
      await clock.advance(Math.min(STEP_MS, end - clock.monotonic()));
      this.#lookWhetherHealed();
    }
  }

  /** A pool that has converged right after a partition can still split when suspicions time out. */
  #lookWhetherHealed(): void {
    if (this.#healing.length === 0) return;
    const isWhole = this.#cluster.isWhole();
    for (const { index, sinceMs } of this.#healing) {
      if (!isWhole) this.#healedMs[index] = undefined;
      else this.#healedMs[index] ??= this.#cluster.clock.monotonic() - sinceMs;
    }
  }

  #among(first: number, count: number): readonly SerfMember[] {
    return this.#cluster.members.slice(first, first + count);
  }

  #kill(count: number): void {
    const { clock } = this.#cluster;
    for (const { name } of this.#among(SAFE, count)) {
      this.#killed.set(name, { atMs: clock.monotonic(), seenMs: [] });
      void this.#cluster.kill(name);
    }
  }

  /** Hosts that are on the same side of all partitions can reach each other. */
  #changePartitions(change: () => void): void {
    change();
    const groups = new Map<string, string[]>();
    const open = [...this.#openPartitions];
    for (const host of new Set(open.flat())) {
      const key = open.map((hosts) => (hosts.includes(host) ? 1 : 0)).join('');
      groups.set(key, [...(groups.get(key) ?? []), host]);
    }
    this.#cluster.network.partition(...groups.values());
  }

  #send(i: number): void {
    const { members, clock } = this.#cluster;
    const name = `event-${i}`;
    this.#sent.set(name, { atMs: clock.monotonic(), heardBy: new Map() });
    members[(i * 7) % members.length]?.serf.userEvent(name, new Uint8Array(32));
  }

  #noteEvent(observer: SerfMember, event: SerfEvent): void {
    if (event.type === 'user') this.#noteUserEvent(observer, event.name);
    else if (event.type === 'member-failed') {
      for (const { name } of event.members) this.#noteFailure(observer, name);
    }
  }

  #noteUserEvent({ name }: SerfMember, event: string): void {
    const { clock } = this.#cluster;
    const sent = this.#sent.get(event);
    if (sent === undefined) return;
    if (sent.heardBy.has(name)) this.#eventsRepeated += 1;
    else sent.heardBy.set(name, clock.monotonic() - sent.atMs);
  }

  #noteFailure(observer: SerfMember, name: string): void {
    const { clock, network } = this.#cluster;
    const killed = this.#killed.get(name);
    if (killed !== undefined) {
      killed.seenMs.push(clock.monotonic() - killed.atMs);
      return;
    }
    const isCutOff = !network.reachable(observer.host, this.#cluster.member(name).host);
    // A suspicion from the time of the partition, or caused by a broadcast from then, can still lead to a death after
    // it.
    const since = observer.serf.suspicions(name).at(-1)?.since;
    // An observer that never suspected the member has adopted the verdict of one that did.
    const isEcho = since === undefined ? this.#declaredCutOff.has(name) : since < this.#partitionEchoMs;
    if (isCutOff || isEcho) {
      this.#declaredCutOff.add(name);
      this.#cutOffReports += 1;
      if (!isCutOff) this.#lateCutOffReports += 1;
      return;
    }
    this.#falselyDead.add(name);
    this.#falseDeathReports += 1;
  }

  #detections(): Pick<
    SimulationReport,
    'killed' | 'sinceKillMs' | 'undetected' | 'unnoticed' | 'firstDetection' | 'detection'
  > {
    const all = [...this.#killed.values()].map(({ seenMs }) => seenMs);
    const [first] = this.#killed.values();
    const observers = this.#cluster.members.length;
    const firstDetection = distributionOf(all.flatMap((seen) => seen.slice(0, 1)));
    const detection = distributionOf(all.flat());
    return {
      killed: all.length,
      ...(first && { sinceKillMs: this.#cluster.clock.monotonic() - first.atMs }),
      undetected: all.filter((seen) => seen.length < observers).length,
      unnoticed: all.filter((seen) => seen.length === 0).length,
      ...(firstDetection && { firstDetection }),
      ...(detection && { detection }),
    };
  }

  #falseSuspicions(): number {
    const { members, clock } = this.#cluster;
    const startMs = clock.now() - clock.monotonic();
    const suspected = new Set<string>();
    for (const { serf } of members) {
      for (const { name } of serf.members()) {
        const endMs = startMs + (this.#killed.get(name)?.atMs ?? Infinity);
        for (const { incarnation, since } of serf.suspicions(name)) {
          if (since < endMs) suspected.add(`${name}/${incarnation}`);
        }
      }
    }
    return suspected.size;
  }

  #disseminations(): Pick<SimulationReport, 'events' | 'eventsMissed' | 'eventsRepeated' | 'dissemination'> {
    const sent = [...this.#sent.values()];
    const running = this.#cluster.members;
    const dissemination = distributionOf(sent.flatMap(({ heardBy }) => [...heardBy.values()]));
    return {
      events: sent.length,
      eventsMissed: sent.reduce((sum, { heardBy }) => sum + running.filter(({ name }) => !heardBy.has(name)).length, 0),
      eventsRepeated: this.#eventsRepeated,
      ...(dissemination && { dissemination }),
    };
  }

  #totals(): readonly [packets: number, bytes: number] {
    let packets = 0;
    let bytes = 0;
    // Includes the killed members.
    for (let i = 0; i < this.#options.nodes; i += 1) {
      const counters = this.#cluster.network.counters(simHost(i));
      packets += counters.packetsSent;
      bytes += counters.packetBytesSent + counters.streamBytesSent;
    }
    return [packets, bytes];
  }

  #traffic(packetsBefore: number, bytesBefore: number, ms: number): TrafficRate {
    const [packets, bytes] = this.#totals();
    const memberSeconds = (this.#options.nodes * ms) / 1000;
    return {
      packetsPerSecond: (packets - packetsBefore) / memberSeconds,
      bytesPerSecond: (bytes - bytesBefore) / memberSeconds,
    };
  }
}
