import { noMetrics, silentLogger, type Logger, type Metrics } from '@steppe/runtime';
import type { Member, MemberStatus } from '@steppe/values/internal';
import { SeededRandom, SimClock } from '@steppe/runtime/simulation';
import type { LocalKeyring } from '../keyring/local-keyring.js';
import type { GossipNode } from '../memberlist/delegate.js';
import { LAN_TIMING, wireOptions } from '../memberlist/options.js';
import { PacketCodec } from '../wire/packet-codec.js';
import type { SnapshotStore } from '../snapshot/snapshot-store.js';
import { establishedPool } from './established-pool.js';
import { HandOverCodec } from './hand-over-codec.js';
import { PausableClock } from './pausable-clock.js';
import { TurnClock } from './turn-clock.js';
import { SIM_PORT, simHost } from './sim-cluster.js';
import { SimNetwork } from './sim-network.js';
import type { LinkConditions } from './link-conditions.js';
import type { SerfOptions } from '../serf/options.js';
import { Serf } from '../serf/serf.js';
import type { MemberGuard } from '../serf/serf-delegate.js';
import type { SerfEvent } from '../serf/serf-event.js';

export interface SerfClusterOptions {
  readonly size: number;
  readonly seed: number;
  /** Options of every member. Default: LAN timing and one tag. */
  readonly options?: Partial<Omit<SerfOptions, 'memberlist'>> & {
    readonly memberlist?: Partial<SerfOptions['memberlist']>;
  };
  readonly network?: Partial<LinkConditions>;
  readonly keyring?: (name: string) => LocalKeyring;
  readonly snapshotStore?: (name: string) => SnapshotStore;
  readonly memberGuard?: MemberGuard;
  readonly logger?: Logger;
  readonly metrics?: (name: string) => Metrics;
  /** Passes messages between members without decoding every datagram, which is faster. Default: no. */
  readonly handOver?: boolean;
  /** Whether to record each member's events, which takes much memory in large pools. Default: yes. */
  readonly keepEvents?: boolean;
  /** Called for every event of every member. */
  readonly onEvent?: (observer: SerfMember, event: SerfEvent) => void;
}

export interface SerfMember {
  readonly name: string;
  readonly host: string;
  /** Pausing it has the same effect as SIGSTOP. */
  readonly clock: PausableClock;
  readonly serf: Serf;
  /** The member's events, in order. */
  readonly events: SerfEvent[];
}

/** The members that a member considers alive. */
interface View {
  readonly members: readonly Member[];
  readonly changes: number;
  readonly running: number;
  readonly gone: number;
}

const DEFAULT_TAGS = Object.freeze({ role: 'test' });
/** Maximum number of timers per step, enough for a thousand members in a storm of messages. */
const MAX_EVENTS = 100_000_000;
/** Number of members through which the others join. */
const CONTACTS = 3;
/** Pause before a failed join is repeated. */
const REJOIN_MS = 1_000;

/** Serf members `n0`, `n1`, … on one simulated network, in virtual time. */
export class SerfCluster {
  readonly clock = new SimClock(undefined, { maxEvents: MAX_EVENTS });
  readonly network: SimNetwork;
  readonly #options: SerfClusterOptions;
  readonly #random: SeededRandom;
  readonly #turns = new TurnClock(this.clock);
  readonly #codec: PacketCodec;
  readonly #members = new Map<string, SerfMember>();
  /** Cached views, valid until a member's list or the set of running members changes. */
  readonly #views = new Map<string, View>();
  /** Number of times a member was started or stopped. */
  #changes = 0;
  #lastBehind = '';

  private constructor(options: SerfClusterOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed);
    const wire = wireOptions(options.options?.memberlist ?? {});
    this.#codec = options.handOver === true ? new HandOverCodec(wire) : new PacketCodec(wire);
    this.network = new SimNetwork(options.network ?? {}, { clock: this.#turns, random: this.#random });
  }

  /** Starts all members separately. */
  static async start(options: SerfClusterOptions): Promise<SerfCluster> {
    const cluster = new SerfCluster(options);
    for (let i = 0; i < options.size; i += 1) await cluster.boot(`n${i}`, simHost(i));
    return cluster;
  }

  /**
   * Starts the members of a long-established pool: all members know each other, no broadcasts are queued, and each
   * member's timers are at a random point of their intervals.
   */
  static async established(options: SerfClusterOptions): Promise<SerfCluster> {
    const cluster = new SerfCluster(options);
    const { tags = DEFAULT_TAGS, memberlist } = options.options ?? {};
    const pool = establishedPool(options.size, { tags, ...memberlist });
    for (const { name, host } of pool) await cluster.#boot(name, host, {}, pool);
    return cluster;
  }

  /** Starts members that all join the first one, and waits until they all see each other alive. */
  static async joined(options: SerfClusterOptions): Promise<SerfCluster> {
    const cluster = await SerfCluster.start(options);
    for (let i = 1; i < options.size; i += 1) await cluster.join(`n${i}`, 'n0');
    await cluster.until(() => cluster.allSee(options.size, 'alive'));
    // Remaining broadcasts of the joins would affect the test.
    await cluster.until(() => cluster.members.every(({ serf }) => serf.stats()['intent_queue'] === '0'));
    return cluster;
  }

  /**
   * Makes all members join one of the first three, spread over `spreadMs`, with retries. Resolves when all joins have
   * succeeded, which does not mean that all members know each other yet.
   */
  async joinAll(spreadMs = 1_000, withinMs = 120_000): Promise<void> {
    const members = this.members;
    let waiting = 0;
    members.forEach((member, i) => {
      const contact = members[i % Math.min(CONTACTS, i)];
      if (contact === undefined) return;
      waiting += 1;
      const attempt = async (): Promise<void> => {
        const { joined } = await member.serf.join([{ host: contact.host, port: SIM_PORT }]);
        if (joined > 0) waiting -= 1;
        else this.clock.setTimer(REJOIN_MS, () => void attempt());
      };
      this.clock.setTimer((spreadMs * i) / members.length, () => void attempt());
    });
    await this.until(() => waiting === 0, withinMs);
  }

  get members(): SerfMember[] {
    return [...this.#members.values()];
  }

  member(name: string): SerfMember {
    const member = this.#members.get(name);
    if (member === undefined) throw new Error(`no member ${name}`);
    return member;
  }

  serf(name: string): Serf {
    return this.member(name).serf;
  }

  /** Starts a member. Replaces a stopped one with the same name. */
  boot(name: string, host: string, options: Partial<SerfOptions> = {}): Promise<SerfMember> {
    return this.#boot(name, host, options, []);
  }

  async #boot(
    name: string,
    host: string,
    options: Partial<SerfOptions>,
    pool: readonly GossipNode[],
  ): Promise<SerfMember> {
    const { keyring, snapshotStore, memberGuard, logger = silentLogger, metrics, keepEvents = true } = this.#options;
    const clock = new PausableClock(this.#turns);
    const serf = new Serf(
      {
        tags: DEFAULT_TAGS,
        ...this.#options.options,
        ...options,
        memberlist: { ...LAN_TIMING, ...this.#options.options?.memberlist, name },
      },
      {
        transport: this.network.transport({ host, port: SIM_PORT }, clock),
        clock,
        random: new SeededRandom(Math.floor(this.#random.next() * 2 ** 32)),
        logger: logger.named(name),
        metrics: metrics?.(name) ?? noMetrics,
        // Members with their own keys or options need their own codec.
        ...(keyring === undefined && options.memberlist === undefined && { codec: this.#codec }),
        ...(keyring && { keyring: keyring(name) }),
        ...(snapshotStore && { snapshotStore: snapshotStore(name) }),
        ...(memberGuard && { memberGuard }),
      },
    );
    const member: SerfMember = { name, host, clock, serf, events: [] };
    const listen = (): unknown =>
      serf.onEvent((event) => {
        if (keepEvents) member.events.push(event);
        this.#options.onEvent?.(member, event);
      });
    // The joins of an established pool are not recorded.
    if (pool.length === 0) listen();
    await serf.start({ pool });
    if (pool.length > 0) listen();
    this.#members.set(name, member);
    this.#changes += 1;
    return member;
  }

  join(name: string, target: string, options: { readonly ignoreOldEvents?: boolean } = {}) {
    return this.settled(this.serf(name).join([{ host: this.member(target).host, port: SIM_PORT }], options));
  }

  /** Stops a member as if its process had been killed. */
  async kill(name: string): Promise<void> {
    await this.serf(name).stop();
    this.#members.delete(name);
    this.#changes += 1;
  }

  /** Advances time until the promise settles, and returns its value. */
  async settled<T>(promise: Promise<T>): Promise<T> {
    let done = false;
    const watched = promise.finally(() => (done = true));
    watched.catch(() => undefined); // reported by the caller's await below
    await this.until(() => done);
    return watched;
  }

  /**
   * Advances time until the condition is true.
   * @param stepMs - interval between checks
   * @returns the elapsed time in milliseconds. @throws if the condition does not become true in time
   */
  async until(condition: () => boolean, withinMs = 60_000, stepMs = 50): Promise<number> {
    const start = this.clock.monotonic();
    while (!condition()) {
      const passed = this.clock.monotonic() - start;
      if (passed >= withinMs) throw new Error(`seed ${this.#options.seed}: condition not met within ${withinMs} ms`);
      await this.clock.advance(stepMs);
    }
    return this.clock.monotonic() - start;
  }

  status(observer: string, name: string): MemberStatus | undefined {
    return this.serf(observer)
      .members()
      .find((member) => member.name === name)?.status;
  }

  /** Whether every running member sees `name` with this status; `undefined` means unknown. */
  seenAs(name: string, status: MemberStatus | undefined, except: readonly string[] = []): boolean {
    return this.members.every((member) => except.includes(member.name) || this.status(member.name, name) === status);
  }

  /** Whether every running member sees exactly this number of members with this status. */
  allSee(count: number, status: MemberStatus): boolean {
    return this.members.every(
      ({ serf }) => serf.members().filter((member) => member.status === status).length === count,
    );
  }

  /** Whether every running member sees exactly the running members as alive. */
  isConverged(): boolean {
    return this.#everybody(({ running, gone }) => running === this.#members.size && gone === 0);
  }

  /** Whether every running member sees all running members as alive, regardless of the status of stopped ones. */
  isWhole(): boolean {
    return this.#everybody(({ running }) => running === this.#members.size);
  }

  #everybody(test: (view: View) => boolean): boolean {
    const sees = (member: SerfMember): boolean => test(this.#view(member));
    // The member that was behind in the last check is the most likely one to be behind now.
    const last = this.#members.get(this.#lastBehind);
    if (last !== undefined && !sees(last)) return false;
    this.#lastBehind = this.members.find((member) => !sees(member))?.name ?? '';
    return this.#lastBehind === '';
  }

  #view({ name: observer, serf }: SerfMember): View {
    const members = serf.members();
    const before = this.#views.get(observer);
    if (before?.members === members && before.changes === this.#changes) return before;
    let running = 0;
    let gone = 0;
    for (const { name, status } of members) {
      if (status !== 'alive') continue;
      if (this.#members.has(name)) running += 1;
      else gone += 1;
    }
    const view = { members, changes: this.#changes, running, gone };
    this.#views.set(observer, view);
    return view;
  }

  /** Whether all broadcast queues are empty. */
  isQuiet(): boolean {
    return this.members.every(({ serf }) => {
      const { intent_queue, event_queue, query_queue } = serf.stats();
      return intent_queue === '0' && event_queue === '0' && query_queue === '0';
    });
  }

  /** Types of the events that an observer received about a member. */
  history(observer: string, name: string): string[] {
    return this.member(observer).events.flatMap((event) =>
      'members' in event && event.members.some((member) => member.name === name) ? [event.type] : [],
    );
  }

  /** Stops all members and discards messages that are still in transit. */
  async stop(): Promise<void> {
    for (const { serf } of this.members) await serf.stop();
    await this.clock.advance(1000);
  }
}
