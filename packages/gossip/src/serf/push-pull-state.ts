import type { Logger, Metrics } from '@steppe/runtime';
import { GOSSIP_METRICS } from '../metrics.js';
import { decodeSerfMessage, encodeSerfMessage } from '../wire/serf-codec.js';
import type { SerfPushPull } from '../wire/serf-message.js';
import type { Intents } from './intents.js';
import type { LamportClock } from './lamport-clock.js';
import type { MemberRuns } from './member-runs.js';
import type { MemberTable } from './member-table.js';
import type { UserEvents } from './user-events.js';

/**
 * Peers refuse more than 20 MiB, which would prevent new members from joining. This limit triggers an early warning.
 */
const WARN_BYTES = 12 * 1024 * 1024;

export interface PushPullStateDeps {
  readonly table: MemberTable;
  readonly intents: Intents;
  readonly userEvents: UserEvents;
  readonly runs: MemberRuns;
  readonly memberClock: LamportClock;
  readonly eventClock: LamportClock;
  readonly queryClock: LamportClock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The serf part of a push/pull, which makes up for lost intents and events. Lost queries stay lost. */
export class PushPullState {
  readonly #deps: PushPullStateDeps;
  /** Number of running joins that ignore old events. */
  #ignoringOld = 0;
  #isNewcomer = true;
  /** Only the first reply to a join is old as a whole. A slow seed replies when the member is already in the pool. */
  #isNextReplyOld = false;

  constructor(deps: PushPullStateDeps) {
    this.#deps = deps;
  }

  /** Whether this member has never had the state of another. One that has reaped all its peers is no newcomer. */
  get isNewcomer(): boolean {
    return this.#isNewcomer;
  }

  /** Whether a newcomer cannot yet tell old events from new ones. The gossip of its seed can overtake the reply to its join. */
  get awaitsFirstState(): boolean {
    return this.#isNewcomer && this.#ignoringOld > 0;
  }

  /** Runs a join during which events that the pool had before are ignored. */
  async runIgnoringOldEvents<T>(join: () => Promise<T>): Promise<T> {
    this.#ignoringOld += 1;
    this.#isNextReplyOld = true;
    try {
      return await join();
    } finally {
      this.#ignoringOld -= 1;
    }
  }

  local(): Uint8Array {
    const { table, userEvents, runs, memberClock, eventClock, queryClock } = this.#deps;
    const statusLTimes = new Map<string, number>();
    const leftMembers: string[] = [];
    for (const { member, statusTime } of table.records()) {
      // Differs from serf: a peer that has not received the intent to leave would mistake its Lamport time for that of
      // a member that stays. It would then ignore the intent as old, and mark the member as failed instead of left.
      if (member.status === 'leaving') continue;
      statusLTimes.set(member.name, statusTime);
      if (member.status === 'left') leftMembers.push(member.name);
    }
    const bytes = encodeSerfMessage({
      type: 'push-pull',
      lTime: memberClock.time,
      eventLTime: eventClock.time,
      queryLTime: queryClock.time,
      statusLTimes,
      leftMembers,
      events: userEvents.recent(),
      expiredEvents: userEvents.expired(),
      runs: runs.entries,
    });
    if (bytes.length > WARN_BYTES)
      this.#deps.logger.warn('push/pull state is close to the size limit of peers', { bytes: bytes.length });
    return bytes;
  }

  /** Merges a peer's state. */
  merge(bytes: Uint8Array, { join }: { readonly join: boolean }): void {
    const state = decodeSerfMessage(bytes);
    if (state.type !== 'push-pull') {
      this.#refuse(state.type === 'rejected' ? state.reason : 'unexpected-type');
      return;
    }
    if (!this.#witness(state)) {
      this.#refuse('lamport-jump');
      return;
    }
    const { table, intents, userEvents, runs } = this.#deps;
    const left = new Set(state.leftMembers);
    for (const [name, lTime] of state.statusLTimes) {
      if (left.has(name)) intents.mergeLeft(name, lTime);
      else intents.mergeMember(name, lTime);
    }
    // A member that is among its own seeds learns nothing from itself.
    if (table.size === 1) return;
    const ignoresOld = join && this.#ignoringOld > 0;
    const areOld = ignoresOld && this.#isNextReplyOld;
    if (ignoresOld) userEvents.startAt(state.eventLTime);
    if (areOld) this.#isNextReplyOld = false;
    this.#isNewcomer = false;
    userEvents.replay(state.events, state.expiredEvents, areOld);
    if (state.runs !== undefined) runs.merge(state.runs);
  }

  /** The transmitted clocks are one above the last time used. */
  #witness({ lTime, eventLTime, queryLTime }: SerfPushPull): boolean {
    const { memberClock, eventClock, queryClock } = this.#deps;
    const pairs = [
      [memberClock, lTime],
      [eventClock, eventLTime],
      [queryClock, queryLTime],
    ] as const;
    return pairs.every(([clock, time]) => time === 0 || clock.witness(time - 1));
  }

  #refuse(reason: string): void {
    this.#deps.metrics.incrCounter(GOSSIP_METRICS.messagesRefused, 1, { reason });
    this.#deps.logger.warn('refusing the state of a peer', { reason });
  }
}
