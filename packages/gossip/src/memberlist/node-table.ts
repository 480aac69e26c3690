import type { Random } from '@steppe/runtime';
import { sameBytes } from '../wire/same-bytes.js';
import type { GossipNode } from './delegate.js';
import type { Suspicion, SuspicionRecord } from './suspicion.js';

/** An entry of the table: a node with its current and past suspicions. */
export interface NodeRecord {
  node: GossipNode;
  /** Present if and only if `node.state` is suspect. */
  suspicion: Suspicion | undefined;
  /** Past suspicions, oldest first. Limited in number. */
  pastSuspicions: readonly SuspicionRecord[];
}

/** Shared by the many nodes that were never suspected. */
const NO_SUSPICIONS: readonly SuspicionRecord[] = Object.freeze([]);

/**
 * All known nodes, including this one, and including dead and left ones until they are purged. Names are compared byte
 * by byte: two that merely look alike are different nodes. Also maintains the probe order.
 */
export class NodeTable {
  readonly #random: Random;
  readonly #byName = new Map<string, NodeRecord>();
  /** By host. Most hosts have only one node. */
  readonly #byHost = new Map<string, NodeRecord | NodeRecord[]>();
  #probeOrder: NodeRecord[] = [];
  #nextProbe = 0;
  /** Unordered: `pick` shuffles the front of this array in place. */
  #pickFrom: NodeRecord[] = [];
  #snapshot: readonly GossipNode[] | undefined;
  #setbacks = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Number of entries in any state. */
  get size(): number {
    return this.#byName.size;
  }

  /**
   * Counts the entries that were removed, moved or given a lower incarnation. Each time, broadcasts that were
   * irrelevant before may matter again.
   */
  get setbacks(): number {
    return this.#setbacks;
  }

  get(name: string): NodeRecord | undefined {
    return this.#byName.get(name);
  }

  records(): Iterable<NodeRecord> {
    return this.#byName.values();
  }

  /** All nodes in insertion order. Returns the same frozen array until something changes. */
  nodes(): readonly GossipNode[] {
    this.#snapshot ??= Object.freeze(Array.from(this.#byName.values(), ({ node }) => node));
    return this.#snapshot;
  }

  /** Whether any entry has this address and port. */
  hasAddress(host: string, port: number): boolean {
    const there = this.#byHost.get(host);
    if (!Array.isArray(there)) return there?.node.port === port;
    return there.some(({ node }) => node.port === port);
  }

  /** Adds a node with a new name, at a random position of the probe order. */
  insert(node: GossipNode): NodeRecord {
    const record: NodeRecord = { node, suspicion: undefined, pastSuspicions: NO_SUSPICIONS };
    this.#byName.set(node.name, record);
    this.#addToHost(record);
    this.#pickFrom.push(record);
    const order = this.#probeOrder;
    order.push(record);
    swap(order, Math.floor(this.#random.next() * order.length), order.length - 1);
    this.#snapshot = undefined;
    return record;
  }

  update(record: NodeRecord, node: GossipNode): void {
    const moves = record.node.host !== node.host;
    const isSetback =
      node.incarnation < record.node.incarnation ||
      node.port !== record.node.port ||
      !sameBytes(node.address, record.node.address);
    if (isSetback) this.#setbacks += 1;
    if (moves) this.#removeFromHost(record);
    record.node = node;
    if (moves) this.#addToHost(record);
    this.#snapshot = undefined;
  }

  /** Removes the entries that match `test`. @returns the number of removed entries */
  remove(test: (node: GossipNode) => boolean): number {
    const before = this.#byName.size;
    for (const record of this.#byName.values()) {
      if (!test(record.node)) continue;
      this.#byName.delete(record.node.name);
      this.#removeFromHost(record);
    }
    const removed = before - this.#byName.size;
    if (removed === 0) return 0;
    this.#setbacks += 1;
    const kept = (record: NodeRecord): boolean => this.#byName.get(record.node.name) === record;
    this.#probeOrder = this.#probeOrder.filter(kept);
    this.#pickFrom = this.#pickFrom.filter(kept);
    this.#nextProbe = Math.min(this.#nextProbe, this.#probeOrder.length);
    this.#snapshot = undefined;
    return removed;
  }

  /**
   * Returns the next node in the probe order that matches `test`. At the end of the order, calls `onWrap` and shuffles.
   * @returns `undefined` after a full pass without a match
   */
  takeNextToProbe(test: (node: GossipNode) => boolean, onWrap: () => void): NodeRecord | undefined {
    for (let checked = 0; checked < this.#probeOrder.length; ) {
      if (this.#nextProbe >= this.#probeOrder.length) {
        onWrap();
        this.#shuffle();
        this.#nextProbe = 0;
        continue;
      }
      const record = this.#probeOrder[this.#nextProbe] as NodeRecord;
      this.#nextProbe += 1;
      if (test(record.node)) return record;
      checked += 1;
    }
    return undefined;
  }

  /** Returns up to `count` different random nodes that match `test`, or all of them if there are fewer. */
  pick(count: number, test: (node: GossipNode) => boolean): GossipNode[] {
    const from = this.#pickFrom;
    const picked: GossipNode[] = [];
    for (let at = 0; at < from.length && picked.length < count; at += 1) {
      swap(from, at, at + Math.floor(this.#random.next() * (from.length - at)));
      const { node } = from[at] as NodeRecord;
      if (test(node)) picked.push(node);
    }
    return picked;
  }

  #shuffle(): void {
    const order = this.#probeOrder;
    for (let at = order.length - 1; at > 0; at -= 1) swap(order, at, Math.floor(this.#random.next() * (at + 1)));
  }

  #addToHost(record: NodeRecord): void {
    const { host } = record.node;
    const there = this.#byHost.get(host);
    if (Array.isArray(there)) there.push(record);
    else this.#byHost.set(host, there === undefined ? record : [there, record]);
  }

  #removeFromHost(record: NodeRecord): void {
    const { host } = record.node;
    const there = this.#byHost.get(host);
    const others = Array.isArray(there) ? there.filter((other) => other !== record) : [];
    if (others.length > 0) this.#byHost.set(host, others);
    else this.#byHost.delete(host);
  }
}

function swap(records: NodeRecord[], a: number, b: number): void {
  const record = records[a] as NodeRecord;
  records[a] = records[b] as NodeRecord;
  records[b] = record;
}
