import type { Clock, Logger, Random } from '@steppe/runtime';
import { backoffMs, Duty } from '@steppe/runtime/internal';
import type { Member } from '@steppe/values/internal';
import { isIP } from 'node:net';
import { hostOf } from '../memberlist/ip-address.js';
import type { NodeLister } from '../memberlist/node-lister.js';
import type { Serf } from '../serf/serf.js';
import type { GossipAddress } from '../transport/transport.js';
import { resolveHost } from './join-hosts.js';
import type { Resolver } from './resolver.js';

interface SeedKeeperDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly resolver?: Resolver | undefined;
  /** Tells a seed from another pool that has taken over its address. Without it, whoever answers is joined. */
  readonly listNodes?: NodeLister | undefined;
}

interface Seed {
  /** What its name last resolved to. */
  addresses: readonly GossipAddress[];
  /** Of the members that have been at these addresses, the newest last. */
  names: readonly string[];
  notBeforeMs: number;
}

/** An address of a seed, with the names of its members that are absent. */
interface Missing {
  readonly address: GossipAddress;
  readonly names: readonly string[];
}

/** The pause between checks, which grows while a seed stays away. */
const PAUSE = { baseMs: 4_000, maxMs: 20_000 };
/** About so many members of a pool make each check, whatever its size. */
const CHECKERS = 3;
const MAX_DIALS = 3;
const MAX_SEEDS = 64;
const MAX_NAMES = 64;
/** Time for the pool to notice a crash. */
const DETECTION_MS = 30_000;

/**
 * Joins the seeds again that are not members. A restarted seed knows nobody, and would form a second pool with newcomers.
 * One that has left and still runs stays out, because it does not refute its departure.
 */
export class SeedKeeper {
  readonly #serf: Serf;
  readonly #deps: SeedKeeperDeps;
  readonly #nameHeldMs: number;
  readonly #seeds = new Map<string, Seed>();
  readonly #duty: Duty;
  #misses = 0;

  constructor(serf: Serf, timing: { readonly gossipToTheDeadMs: number }, deps: SeedKeeperDeps) {
    this.#serf = serf;
    this.#deps = deps;
    this.#nameHeldMs = DETECTION_MS + timing.gossipToTheDeadMs;
    this.#duty = new Duty(
      { task: 'rejoin the seeds', delayMs: PAUSE.baseMs, round: (signal) => this.#check(signal) },
      deps,
    );
    this.#duty.start();
    void serf.stopped.then(() => this.#duty.stop());
  }

  /** Remembers the hosts of a successful join. */
  add(hosts: readonly string[]): void {
    for (const host of hosts.slice(-MAX_SEEDS)) {
      const seed: Seed = { addresses: [], names: this.#seeds.get(host)?.names ?? [], notBeforeMs: 0 };
      this.#seeds.delete(host);
      this.#seeds.set(host, seed);
      void this.#resolve(host, seed);
    }
    for (const host of [...this.#seeds.keys()].slice(0, -MAX_SEEDS)) this.#seeds.delete(host);
  }

  async #check(signal: AbortSignal): Promise<number> {
    const { random, logger } = this.#deps;
    const isActive = (): boolean => !signal.aborted && this.#serf.local().status === 'alive';
    if (isActive() && random.next() * this.#serf.members().filter(isPresent).length < CHECKERS) {
      await Promise.all([...this.#seeds].map(([host, seed]) => this.#resolve(host, seed)));
      const missing = [...this.#seeds.values()].flatMap((seed) => this.#missingOf(seed));
      this.#misses = missing.length === 0 ? 0 : this.#misses + 1;
      while (missing.length > MAX_DIALS) missing.splice(Math.floor(random.next() * missing.length), 1);
      const rejoin = async (each: Missing): Promise<boolean> =>
        (await this.#isSeed(each)) && isActive() && (await this.#serf.join([each.address], { signal })).joined > 0;
      if (missing.length > 0 && isActive()) {
        const answered = (await Promise.all(missing.map(rejoin))).filter(Boolean).length;
        logger.debug('tried seeds that are not members', { tried: missing.length, answered });
      }
    }
    return backoffMs(PAUSE, Math.max(1, this.#misses), random.next());
  }

  async #resolve(host: string, seed: Seed): Promise<void> {
    const { clock, resolver } = this.#deps;
    const found = await resolveHost(this.#serf, host, resolver).catch(() => seed.addresses);
    const gone = seed.addresses.filter((old) => !found.some((address) => address.host === old.host));
    const holdsName = (member: Member): boolean => member.status !== 'left' && gone.some((old) => isAt(member, old));
    // A seed that has crashed and moved would lose the vote on its name, and stop, while the pool knows the old address.
    if (this.#serf.members().some(holdsName)) seed.notBeforeMs = clock.monotonic() + this.#nameHeldMs;
    seed.addresses = found;
    const there = this.#serf.members().filter((member) => found.some((address) => isAt(member, address)));
    seed.names = [...new Set([...seed.names, ...there.map(({ name }) => name)])].slice(-MAX_NAMES);
  }

  async #isSeed({ address, names }: Missing): Promise<boolean> {
    const nodes = await this.#deps.listNodes?.(address);
    return (
      nodes?.some(
        (node) =>
          node.state === 'alive' &&
          names.includes(node.name) &&
          node.port === address.port &&
          hostOf(node.address) === address.host,
      ) ?? true
    );
  }

  #missingOf({ addresses, names: known, notBeforeMs }: Seed): readonly Missing[] {
    if (this.#deps.clock.monotonic() < notBeforeMs) return [];
    const members = this.#serf.members().filter(isPresent);
    const names = known.filter((name) => !members.some((member) => member.name === name));
    if (names.length === 0 && this.#deps.listNodes !== undefined) return [];
    const present = addresses.filter((address) => members.some((member) => isAt(member, address)));
    // A member has one address, although its name may have one of each family.
    const isUsed = ({ host }: GossipAddress): boolean =>
      present.length === 0 || present.some((other) => isIP(other.host) === isIP(host));
    return addresses
      .filter((address) => !present.includes(address) && isUsed(address))
      .map((address) => ({ address, names }));
  }
}

const isPresent = ({ status }: Member): boolean => status === 'alive' || status === 'leaving';

const isAt = (member: Member, { host, port }: GossipAddress): boolean =>
  member.port === port && member.address === host;
