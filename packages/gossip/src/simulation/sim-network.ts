import type { Clock, Random } from '@steppe/runtime';
import type { GossipAddress } from '../transport/transport.js';
import { PERFECT_LINK, type LinkConditions, type TrafficCounters } from './link-conditions.js';
import { SimTransport, type SimWire } from './sim-transport.js';

export interface SimNetworkDeps {
  readonly clock: Clock;
  readonly random: Random;
}

/** Datagrams that arrive at the same time. */
interface Flight {
  readonly dueMs: number;
  readonly packets: { readonly bytes: Uint8Array; readonly from: GossipAddress; readonly to: GossipAddress }[];
}

/**
 * A network in one process and in virtual time, with reproducible loss, delay, duplication, reordering and partitions.
 * Conditions apply to all hosts, to one host, or to one direction of a link. The same seed produces the same run.
 */
export class SimNetwork implements SimWire {
  readonly clock: Clock;
  readonly #random: Random;
  readonly #transports = new Map<string, SimTransport[]>();
  readonly #counters = new Map<string, TrafficCounters>();
  readonly #links = new Map<string, Partial<LinkConditions>>();
  readonly #delays = new Map<string, number>();
  readonly #groups = new Map<string, number>();
  #conditions: LinkConditions;
  /** The most recently sent datagrams, if they are still in transit. */
  #flight: Flight | undefined;

  constructor(conditions: Partial<LinkConditions>, { clock, random }: SimNetworkDeps) {
    this.#conditions = { ...PERFECT_LINK, ...conditions };
    this.clock = clock;
    this.#random = random;
  }

  /** Creates the transport of a new host. @param clock - the host's own clock, if it can be paused */
  transport(address: GossipAddress, clock: Clock & { run?(callback: () => void): void } = this.clock): SimTransport {
    return new SimTransport(address, this, clock);
  }

  /** Sets the conditions for all links that have none of their own. */
  setConditions(conditions: Partial<LinkConditions>): void {
    this.#conditions = { ...this.#conditions, ...conditions };
  }

  /** Sets the conditions for one direction between two hosts; `*` means any host. */
  setLink(from: string, to: string, conditions: Partial<LinkConditions>): void {
    this.#links.set(`${from}>${to}`, { ...this.#links.get(`${from}>${to}`), ...conditions });
  }

  /** Delays all traffic to a host. */
  slow(host: string, delayMs: number): void {
    this.#delays.set(host, delayMs);
  }

  /** Separates the hosts of each group from all others. Hosts that are not listed form another group. */
  partition(...groups: readonly (readonly string[])[]): void {
    this.#groups.clear();
    groups.forEach((hosts, i) => hosts.forEach((host) => this.#groups.set(host, i + 1)));
  }

  /** Removes the partition and the conditions of all links. */
  heal(): void {
    this.#groups.clear();
    this.#links.clear();
    this.#delays.clear();
  }

  counters(host: string): TrafficCounters {
    let counters = this.#counters.get(host);
    if (counters === undefined) {
      counters = {
        packetsSent: 0,
        packetBytesSent: 0,
        packetsReceived: 0,
        packetsLost: 0,
        streamsDialled: 0,
        streamBytesSent: 0,
      };
      this.#counters.set(host, counters);
    }
    return counters;
  }

  /** @internal */
  attach(transport: SimTransport): boolean {
    const { host } = transport.bound;
    if (this.at(transport.bound) !== undefined) return false;
    const others = this.#transports.get(host);
    if (others === undefined) this.#transports.set(host, [transport]);
    else others.push(transport);
    return true;
  }

  /** @internal */
  detach(transport: SimTransport): void {
    const { host } = transport.bound;
    const others = (this.#transports.get(host) ?? []).filter((other) => other !== transport);
    if (others.length > 0) this.#transports.set(host, others);
    else this.#transports.delete(host);
  }

  /** @internal */
  at({ host, port }: GossipAddress): SimTransport | undefined {
    const transports = this.#transports.get(host);
    return transports?.[0]?.bound.port === port ? transports[0] : transports?.find(({ bound }) => bound.port === port);
  }

  /** @internal */
  reachable(from: string, to: string): boolean {
    if (this.#groups.size === 0) return true;
    return (this.#groups.get(from) ?? 0) === (this.#groups.get(to) ?? 0);
  }

  /** @internal */
  conditions(from: string, to: string): LinkConditions {
    if (this.#links.size === 0) return this.#conditions;
    return {
      ...this.#conditions,
      ...this.#links.get(`${from}>*`),
      ...this.#links.get(`*>${to}`),
      ...this.#links.get(`${from}>${to}`),
    };
  }

  /** Returns the delay of data sent now. @internal */
  delayMs(to: string, { latencyMs, jitterMs }: LinkConditions): number {
    const jitter = jitterMs === 0 ? 0 : jitterMs * this.#random.next();
    return latencyMs + jitter + (this.#delays.get(to) ?? 0);
  }

  /** @internal */
  sendPacket(bytes: Uint8Array, from: GossipAddress, to: GossipAddress): void {
    const counters = this.counters(from.host);
    counters.packetsSent += 1;
    counters.packetBytesSent += bytes.length;
    const conditions = this.conditions(from.host, to.host);
    const lost =
      conditions.datagrams === 'drop' || !this.reachable(from.host, to.host) || this.#happens(conditions.lossRate);
    if (lost) {
      counters.packetsLost += 1;
      return;
    }
    this.#deliver(bytes, from, to, conditions);
    if (this.#happens(conditions.duplicateRate)) this.#deliver(bytes, from, to, conditions);
  }

  /** Datagrams with the same time of arrival are delivered in one turn. */
  #deliver(bytes: Uint8Array, from: GossipAddress, to: GossipAddress, conditions: LinkConditions): void {
    const late = this.#happens(conditions.reorderRate) ? conditions.reorderMs : 0;
    const delayMs = this.delayMs(to.host, conditions) + late;
    const dueMs = this.clock.monotonic() + delayMs;
    if (this.#flight?.dueMs !== dueMs) {
      const flight: Flight = { dueMs, packets: [] };
      this.#flight = flight;
      this.clock.setTimer(delayMs, () => this.#land(flight));
    }
    this.#flight.packets.push({ bytes, from, to });
  }

  #land(flight: Flight): void {
    if (this.#flight === flight) this.#flight = undefined;
    for (const { bytes, from, to } of flight.packets) {
      const target = this.at(to);
      if (target === undefined) continue;
      this.counters(to.host).packetsReceived += 1;
      target.receivePacket(bytes, from);
    }
  }

  #happens(rate: number): boolean {
    return rate > 0 && this.#random.next() < rate;
  }
}
