import type { Clock, Logger, Metrics, Timer } from '@steppe/runtime';
import { GOSSIP_METRICS } from '../metrics.js';
import { encodeSerfMessage } from '../wire/serf-codec.js';
import type { JoinIntent, LamportTime, LeaveIntent } from '../wire/serf-message.js';
import type { LamportClock } from './lamport-clock.js';
import type { IntentOutcome, MemberTable } from './member-table.js';
import type { MemberEvent } from './serf-event.js';

export interface IntentsOptions {
  readonly name: string;
  /** How long a member that is being pruned has to prove that it is alive, in milliseconds. */
  readonly pruneGraceMs: number;
}

export interface IntentsDeps {
  readonly clock: Clock;
  /** The Lamport clock of member intents. */
  readonly lamport: LamportClock;
  readonly table: MemberTable;
  readonly broadcast: (intent: Uint8Array) => void;
  readonly emit: (event: MemberEvent) => void;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Handles join and leave intents, including forced departures and pruning. */
export class Intents {
  readonly #options: IntentsOptions;
  readonly #deps: IntentsDeps;
  readonly #prunes = new Map<string, Timer>();
  #leaving = false;

  constructor(options: IntentsOptions, deps: IntentsDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** Handles a peer's intent. New intents are forwarded unchanged. */
  receive(intent: JoinIntent | LeaveIntent, bytes: Uint8Array): void {
    if (!this.#witness(intent.lTime)) return;
    const outcome = intent.type === 'join' ? this.#join(intent) : this.#leave(intent);
    if (outcome.isNew) this.#deps.broadcast(bytes);
  }

  /** Handles a name that a peer's push/pull lists as a member that has not left. */
  mergeMember(name: string, peerTime: LamportTime): void {
    if (!this.#witness(peerTime)) return;
    if (name !== this.#options.name || this.#leaving) {
      this.#deps.table.joinIntent(name, peerTime);
    } else if (peerTime > this.#ownTime()) {
      // Differs from serf: the pool has an intent about this member that it has not received, perhaps that it is
      // leaving (in a pool of two, a serf agent does not even send that). Peers that have it show this member as
      // leaving until it refutes.
      this.announceJoin();
    }
  }

  /** Handles a name that a peer's push/pull lists as left. */
  mergeLeft(name: string, peerTime: LamportTime): void {
    if (!this.#witness(peerTime + 1)) return;
    if (this.#isRefuted(name, peerTime + 1)) return;
    this.#tell(this.#deps.table.leftElsewhere(name, peerTime));
  }

  /** Announces that this member is in the pool. */
  announceJoin(): void {
    const { lamport, table, broadcast } = this.#deps;
    const intent: JoinIntent = { type: 'join', lTime: lamport.time, node: this.#options.name };
    lamport.witness(intent.lTime);
    table.joinIntent(intent.node, intent.lTime);
    broadcast(encodeSerfMessage(intent));
  }

  /**
   * Announces this member's departure. Claims about it are no longer refuted.
   * @returns the message to broadcast
   */
  announceLeave(): Uint8Array {
    this.#leaving = true;
    return this.#originate(this.#options.name, false);
  }

  /**
   * Announces that another member has left. The caller decides whether it may be pruned.
   * @returns the message to broadcast
   */
  forceLeave(name: string, { prune }: { readonly prune: boolean }): Uint8Array {
    return this.#originate(name, prune);
  }

  stop(): void {
    for (const timer of this.#prunes.values()) timer.cancel();
    this.#prunes.clear();
  }

  #originate(node: string, prune: boolean): Uint8Array {
    const intent: LeaveIntent = { type: 'leave', lTime: this.#deps.lamport.next(), node, prune };
    this.#leave(intent);
    return encodeSerfMessage(intent);
  }

  #join({ node, lTime }: JoinIntent): IntentOutcome {
    return this.#deps.table.joinIntent(node, lTime);
  }

  #leave({ node, lTime, prune }: LeaveIntent): IntentOutcome {
    if (this.#isRefuted(node, lTime)) return { isNew: false };
    const outcome = this.#deps.table.leaveIntent(node, lTime);
    this.#tell(outcome);
    if (prune && outcome.isNew) this.#prune(node);
    return outcome;
  }

  #ownTime(): LamportTime {
    return this.#deps.table.get(this.#options.name)?.statusTime ?? 0;
  }

  /** Whether the intent wrongly claims that this member is leaving. If so, refutes it immediately. */
  #isRefuted(name: string, lTime: LamportTime): boolean {
    if (name !== this.#options.name || this.#leaving) return false;
    if (lTime > this.#ownTime()) {
      this.#deps.logger.warn('refuting a claim that this member is leaving', { lTime });
      this.announceJoin();
    }
    return true;
  }

  /**
   * Differs from serf: a member that the failure detector still considers alive is not removed. serf blocks for this
   * time and then removes the member although it may be refuting, and does not see it again until it has died and
   * returned.
   */
  #prune(name: string): void {
    const { table, clock, logger } = this.#deps;
    const record = table.get(name);
    // This member's own entry stays until it stops.
    if (record === undefined || name === this.#options.name || this.#prunes.has(name)) return;
    if (!record.present) {
      this.#erase(name);
      return;
    }
    logger.warn('asked to prune a member that is alive', { member: name });
    const timer = clock.setTimer(this.#options.pruneGraceMs, () => {
      this.#prunes.delete(name);
      const after = table.get(name);
      if (after !== undefined && !after.present) this.#erase(name);
    });
    this.#prunes.set(name, timer);
  }

  #erase(name: string): void {
    const event = this.#deps.table.erase(name);
    if (event !== undefined) this.#deps.emit(event);
  }

  #tell({ event }: IntentOutcome): void {
    if (event !== undefined) this.#deps.emit(event);
  }

  #witness(lTime: LamportTime): boolean {
    if (this.#deps.lamport.witness(lTime)) return true;
    this.#deps.metrics.incrCounter(GOSSIP_METRICS.messagesRefused, 1, { reason: 'lamport-jump' });
    this.#deps.logger.warn('refusing an intent with a Lamport time too far ahead', { lTime });
    return false;
  }
}
