import { eventually, SeededRandom } from '@steppe/testing';
import { errorMessage } from '@steppe/values';
import { setTimeout as pause } from 'node:timers/promises';
import { getJson } from '../kit/requests.js';
import { ExternalEtcd } from './external-etcd.js';
import { crashAgent, inflict, type Fault } from './faults.js';
import type { FloodReport } from './flood.js';
import { JobWriter } from './job-writer.js';
import { LeaderWatch } from './leader-watch.js';
import { inflictOnMachine, isWaiting, MACHINE_FAULTS, type MachineFault } from './machine-faults.js';
import { Operations, OPERATIONS, type Observers, type Operation } from './operations.js';
import { OwnMembers } from './own-members.js';
import { RegionApi } from './region-api.js';
import { ChaosRegion } from './region.js';
import { isShort, ShortTasks } from './short-tasks.js';
import { SINGLE_SERVER } from './single-server.js';
import { duplicates, runningTasks, serviceJobs } from './running-tasks.js';

export interface ChaosSettings {
  readonly minutes: number;
  readonly seed: number;
  /** Default: `etcd`, whose members the servers run themselves. */
  readonly storage?: keyof typeof STORAGES;
  /**
   * Leaves out the rest. `faults` are those of processes and networks. `operations` performs each once, and ignores
   * `minutes`. The flood and faults of machines each come once, and then in turn until the time is over.
   */
  readonly only?: 'faults' | 'operations' | 'flood' | readonly MachineFault[];
  /** Time between the writes of each writer; by default, the region gets as many as it can take. */
  readonly pauseMs?: number;
}

export interface ChaosReport {
  readonly faults: number;
  readonly operations: Readonly<Record<Operation, number>>;
  readonly floods: readonly FloodReport[];
  /** How often the migrating disk has passed to another allocation. */
  readonly diskHandovers: number;
  /** Times at which the counter in that disk went back. */
  readonly counterRegressions: readonly string[];
  /** Number of times that the service was probed during drains. */
  readonly probes: number;
  /** Drains during which none of its instances answered. */
  readonly outages: readonly string[];
  readonly acknowledgedWrites: number;
  readonly lostWrites: readonly string[];
  /** Number of short tasks started during the faults. */
  readonly startedTasks: number;
  /** Tasks that were started twice, or that still ran after they were stopped. */
  readonly duplicateTasks: readonly string[];
  readonly crashes: readonly string[];
  /** Terms in which two servers led at the same time. */
  readonly rivalLeaders: readonly string[];
  /** The fault after which the region did not work again, with the reason; the run ends with it. */
  readonly lastingDamage: readonly string[];
  /** The harm that faults of machines have done. */
  readonly harms: readonly string[];
  /** Longest time without an acknowledged write, in milliseconds. */
  readonly longestGapMs: number;
  /** Time from each fault that hit the leader until another server led, in milliseconds. */
  readonly successionsMs: readonly number[];
  /** Time from the end of each fault until all servers agreed on a leader, in milliseconds. */
  readonly recoveriesMs: readonly number[];
  readonly filledDisks: boolean;
  /** What each agent has logged, by name. */
  readonly logs: ReadonlyMap<string, string>;
}

const STORAGES = {
  etcd: (random: SeededRandom) => new OwnMembers(random),
  'external-etcd': (random: SeededRandom) => new ExternalEtcd(random),
  lmdb: () => SINGLE_SERVER,
};
const NO_MACHINES = 'faults of machines take the program cc, and a root who may mount';
const SCAN_MS = 500;
/** Probability that a second fault follows at once. */
const SECOND_FAULT = 0.25;
/** The reason is reported for recoveries that take longer. */
const LONG_MS = 10_000;
/** Rounds of faults before each operation. */
const FAULTS_PER_OPERATION = 2;
/** Latest moment of the crash that accompanies an operation. */
const CRASH_WITHIN_MS = 3_000;

/**
 * Injects faults into a region of real processes, one or two at a time, and undoes them after a few seconds. Between
 * them, it performs the operations and the faults of whole machines in turn.
 * @param tell - receives a line after each recovery and operation
 */
export async function runChaos(settings: ChaosSettings, tell: (line: string) => void): Promise<ChaosReport> {
  const random = new SeededRandom(settings.seed);
  const { storage = 'etcd', only, minutes } = settings;
  const region = new ChaosRegion(STORAGES[storage](random), { isPatient: only === 'operations' || minutes === 0 });
  try {
    await region.start({ withMachines: typeof only !== 'string' });
    if (!region.hasMachines && typeof only === 'object') throw new Error(NO_MACHINES);
    if (!region.hasMachines && only === undefined) tell(`left out: ${NO_MACHINES}`);
    for (const Job of serviceJobs()) await new RegionApi(region).put('/v1/jobs', { Job });
    await eventually(() => expectServices(region));
    const operations = new Operations(region, random);
    if (only !== 'faults') await operations.start();
    return await new ChaosRun(settings, { region, random, operations, tell }).run();
  } finally {
    await region.stop();
  }
}

interface ChaosRunDeps {
  readonly region: ChaosRegion;
  readonly random: SeededRandom;
  readonly operations: Operations;
  readonly tell: (line: string) => void;
}

class ChaosRun {
  readonly #settings: ChaosSettings;
  readonly #region: ChaosRegion;
  readonly #random: SeededRandom;
  readonly #operations: Operations;
  readonly #tell: (line: string) => void;
  readonly #observers: Observers;
  readonly #twice = new Set<string>();
  readonly #successionsMs: number[] = [];
  readonly #recoveriesMs: number[] = [];
  readonly #lastingDamage: string[] = [];
  readonly #harms: string[] = [];
  #faults = 0;

  constructor(settings: ChaosSettings, { region, random, operations, tell }: ChaosRunDeps) {
    this.#settings = settings;
    this.#region = region;
    this.#random = random;
    this.#operations = operations;
    this.#tell = tell;
    const urls = (): readonly string[] => region.urls;
    const short = new ShortTasks(region.directory, urls, settings);
    const writer = new JobWriter(urls, settings);
    this.#observers = { watch: new LeaderWatch(region.servers), writer, short };
  }

  async run(): Promise<ChaosReport> {
    const { minutes, only } = this.#settings;
    const possible = OPERATIONS.filter((each) => each !== 'rebuild' || this.#region.storage.wipe !== undefined);
    if (only === 'operations') {
      for (const operation of possible) await this.#operate(operation, { withCrash: false });
      return this.#report();
    }
    const end = performance.now() + minutes * 60_000;
    const isOver = (): boolean => performance.now() >= end || this.#lastingDamage.length > 0;
    if (only === 'flood') {
      do await this.#operate('flood', { withCrash: false });
      while (!isOver());
      return this.#report();
    }
    if (typeof only === 'object') {
      for (let n = 0; n < only.length ? this.#lastingDamage.length === 0 : !isOver(); n += 1)
        await this.#hitMachine(only[n % only.length] as MachineFault);
      return this.#report();
    }
    for (let round = 0; !isOver(); round += 1) {
      for (let n = 0; n < FAULTS_PER_OPERATION && !isOver(); n += 1) await this.#injectFaults();
      const operation = possible[round % possible.length] as Operation;
      // Rebuilding restarts the servers itself, and a flood must not cost the leader.
      const withCrash = operation !== 'rebuild' && operation !== 'flood';
      if (!isOver() && only !== 'faults') await this.#operate(operation, { withCrash });
      if (!isOver() && this.#region.hasMachines)
        await this.#hitMachine(MACHINE_FAULTS[round % MACHINE_FAULTS.length] as MachineFault);
    }
    return this.#report();
  }

  async #injectFaults(): Promise<void> {
    const [region, random, { watch }] = [this.#region, this.#random, this.#observers];
    const { leader } = watch;
    const begunAt = performance.now();
    const fault = await inflict(region, random, leader);
    const other = random.next() < SECOND_FAULT && fault.isLast !== true ? [await inflict(region, random, leader)] : [];
    const all = [fault, ...other];
    const name = all.map((each) => each.name).join(' and ');
    this.#faults += all.length;
    // Most faults are short; some last long enough for nodes and leases to expire.
    const lastsMs = 500 + random.next() ** 3 * 20_000;
    const stall = all.find(({ isLast }) => isLast);
    for (let leftMs = lastsMs; leftMs > 0; leftMs -= SCAN_MS) {
      await pause(Math.min(leftMs, SCAN_MS));
      // Reading the arguments of a process that writes to a mapped file on a stalled disk can block until the stall ends.
      if (stall === undefined) this.#findDuplicates();
    }
    await stall?.heal();
    this.#findDuplicates();
    await Promise.all(all.filter(({ isLast }) => !isLast).map((each) => each.heal()));
    const healedAt = performance.now();
    let missing = '';
    try {
      await eventually(() => requireLeader(region.urls));
      this.#recoveriesMs.push(performance.now() - healedAt);
      missing = await this.#whole();
    } catch (error) {
      this.#lastingDamage.push(`${name}: ${String(error)}`);
    }
    const successionMs = endsTerm(all, region, leader) ? watch.untilOther(begunAt, leader) : undefined;
    if (successionMs !== undefined) this.#successionsMs.push(successionMs);
    const next = successionMs === undefined ? '' : `, next leader after ${seconds(successionMs)}`;
    const wholeMs = performance.now() - healedAt;
    this.#tell(
      `${name} for ${seconds(lastsMs)}${next}, whole after ${seconds(wholeMs)}${wholeMs > LONG_MS ? missing : ''}`,
    );
  }

  #findDuplicates(): void {
    const services = runningTasks(this.#region.directory).filter((task) => !isShort(task));
    for (const each of duplicates(services)) this.#twice.add(each);
  }

  async #operate(operation: Operation, { withCrash }: { readonly withCrash: boolean }): Promise<void> {
    const crash = async (): Promise<string> => {
      if (!withCrash) return '';
      await pause(this.#random.next() * CRASH_WITHIN_MS);
      this.#faults += 1;
      return ` with ${await crashAgent(this.#region, this.#random, this.#observers.watch.leader)}`;
    };
    try {
      await this.#operations.settled();
      const begunAt = performance.now();
      const [crashed] = await Promise.all([crash(), this.#operations.perform(operation, this.#observers)]);
      this.#tell(`${operation}${crashed}, done after ${seconds(performance.now() - begunAt)}`);
      await this.#whole();
    } catch (error) {
      this.#lastingDamage.push(`${operation}: ${String(error)}`);
    }
  }

  async #hitMachine(fault: MachineFault): Promise<void> {
    const [region, random, begunAt] = [this.#region, this.#random, performance.now()];
    this.#faults += 1;
    try {
      const api = new RegionApi(region);
      const [counter] = await api.live(this.#operations.counter.jobId);
      const counting = (await api.nodes()).find(({ ID }) => ID === counter?.NodeID)?.Name;
      // An older disk has an older counter, whatever Steppe does.
      const workers = region.workers.filter(({ name }) => fault !== 'rollback:client' || name !== counting);
      const harm = await inflictOnMachine(fault, { ...this.#observers, region, random, workers }).catch(errorMessage);
      if (typeof harm === 'string') this.#harms.push(`${fault}: ${harm}`);
      this.#tell(`${fault} for ${seconds(performance.now() - begunAt)}: ${harm ?? 'no harm'}`);
      await this.#whole();
      await this.#operations.settled();
    } catch (error) {
      this.#lastingDamage.push(`${fault}: ${String(error)}`);
    }
  }

  /** Waits until all agents and their storage work. @returns what was missing last, for the log */
  async #whole(): Promise<string> {
    const region = this.#region;
    // Crashes are reported at the end; the agents are restarted.
    for (const member of region.members) if (member.agent === undefined) await region.launch(member);
    let missing = '';
    await eventually(() =>
      region.storage.expectWhole(region).catch((error: unknown) => {
        missing = `, because ${errorMessage(error)}`;
        throw error;
      }),
    );
    await eventually(async () => {
      for (const worker of region.workers)
        if (await isWaiting(worker)) throw new Error(`${worker.name} waits for the operator`);
    });
    return missing;
  }

  async #report(): Promise<ChaosReport> {
    const [region, twice, { writer, short, watch }] = [this.#region, this.#twice, this.#observers];
    await Promise.all([writer.stop(), short.stop()]);
    const isUsable = this.#lastingDamage.length === 0;
    if (isUsable) await short.stopServices();
    const findLost = async (): Promise<readonly string[]> =>
      (await Promise.all(region.urls.map((url) => writer.lost(url)))).flat();
    const lostWrites = await (isUsable ? eventually(findLost) : findLost()).catch((error: unknown) => [
      `not known: ${String(error)}`,
    ]);
    if (isUsable) {
      await eventually(() => expectServices(region)).catch((error: unknown) => twice.add(String(error)));
      await eventually(() => expectNoneLeft(region)).catch((error: unknown) => twice.add(String(error)));
    }
    await watch.stop();
    const { counter, service, done, floods } = this.#operations;
    return {
      faults: this.#faults,
      operations: done,
      floods,
      diskHandovers: counter.handovers,
      counterRegressions: counter.regressions(),
      probes: service.probes,
      outages: service.outages,
      acknowledgedWrites: writer.acknowledged,
      startedTasks: short.starts,
      lostWrites,
      duplicateTasks: [...twice, ...short.startedTwice()],
      crashes: region.crashes,
      rivalLeaders: watch.conflicts,
      lastingDamage: this.#lastingDamage,
      harms: this.#harms,
      longestGapMs: writer.longestGapMs,
      successionsMs: this.#successionsMs,
      recoveriesMs: this.#recoveriesMs,
      filledDisks: region.hasOwnDisks,
      logs: region.logs,
    };
  }
}

export const seconds = (ms = 0): string => `${(ms / 1_000).toFixed(1)} s`;

/** Whether faults hit the leader, and leave a quorum that can go on. */
function endsTerm(faults: readonly Fault[], { servers }: ChaosRegion, leader: string | undefined): boolean {
  const hit = new Set(faults.flatMap((fault) => fault.hit));
  const left = servers.filter((server) => !hit.has(server));
  return [...hit].some(({ name }) => name === leader) && left.length > servers.length / 2;
}

async function requireLeader(urls: readonly string[]): Promise<void> {
  const leaders = await Promise.all(urls.map((url) => getJson<string>(`${url}/v1/status/leader?stale`)));
  if (leaders[0] === '' || new Set(leaders).size !== 1) throw new Error(`leaders: ${leaders.join(', ')}`);
}

/** Checks that no short task is left running. */
function expectNoneLeft(region: ChaosRegion): void {
  const left = runningTasks(region.directory).filter(isShort);
  if (left.length > 0) throw new Error(left.map(({ allocId, jobId }) => `${jobId} ${allocId} still runs`).join('; '));
}

/** Checks that each service has exactly the requested number of tasks. */
function expectServices(region: ChaosRegion): void {
  const counts = new Map<string, number>();
  for (const { jobId } of runningTasks(region.directory)) counts.set(jobId, (counts.get(jobId) ?? 0) + 1);
  const wrong = serviceJobs()
    .map((job) => (job as { readonly ID: string }).ID)
    .filter((id) => counts.get(id) !== 2)
    .map((id) => `${id} runs ${counts.get(id) ?? 0} times instead of 2`);
  if (wrong.length > 0) throw new Error(wrong.join('; '));
}
