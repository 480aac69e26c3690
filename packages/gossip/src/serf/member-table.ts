import type { Member, MemberStatus } from '@steppe/values/internal';
import type { Clock } from '@steppe/runtime';
import type { LamportTime } from '../wire/serf-message.js';
import { ExpiringMap } from './expiring-map.js';
import { withStatus } from './node-member.js';
import type { MemberEvent, MemberEventType } from './serf-event.js';

/** Maximum number of remembered names that are not members. Forged intents can only displace one another. */
const MAX_ABSENT_NAMES = 8192;

/** The table's data about one member. */
export interface MemberRecord {
  readonly member: Member;
  /** Lamport time of the last intent that took effect. */
  readonly statusTime: LamportTime;
  /** Whether the failure detector considers the member alive or only suspects it. */
  readonly present: boolean;
  /**
   * Monotonic time in milliseconds since which the member has been failed or left; until then, the creation time of the
   * record.
   */
  readonly goneSinceMs: number;
}

/** Result of an intent. */
export interface IntentOutcome {
  /** Whether the intent is new and should be forwarded. */
  readonly isNew: boolean;
  readonly event?: MemberEvent;
}

export interface NodeJoinOutcome {
  readonly event: MemberEvent;
  /** How long the member had been failed, if it had. */
  readonly failedForMs?: number;
}

export interface MemberTableOptions {
  /** How long an intent about an unknown name is kept, in case it becomes a member. */
  readonly recentIntentMs: number;
  /** How long older intents about a removed name are ignored. */
  readonly tombstoneMs: number;
}

interface MutableRecord {
  member: Member;
  statusTime: LamportTime;
  present: boolean;
  goneSinceMs: number;
  /** A departure known only from a push/pull, while the failure detector still sees the member. */
  heldLeave?: { readonly lTime: LamportTime; readonly untilMs: number } | undefined;
}

interface RecentIntent {
  readonly type: 'join' | 'leave';
  readonly lTime: LamportTime;
}

const OLD: IntentOutcome = { isNew: false };
const NEW: IntentOutcome = { isNew: true };

const eventOf = (type: MemberEventType, member: Member): MemberEvent => ({ type, members: [member] });

/**
 * The members and their statuses. Combines the failure detector's reports (a node joined, left or changed) with the
 * members' intents, which are ordered by Lamport time. Only maintains the state: the caller broadcasts messages and
 * emits events.
 */
export class MemberTable {
  readonly #options: MemberTableOptions;
  readonly #clock: Clock;
  readonly #records = new Map<string, MutableRecord>();
  readonly #recentIntents: ExpiringMap<RecentIntent>;
  readonly #tombstones: ExpiringMap<LamportTime>;
  #members: readonly Member[] | undefined;

  constructor(options: MemberTableOptions, { clock }: { readonly clock: Clock }) {
    this.#options = options;
    this.#clock = clock;
    this.#recentIntents = new ExpiringMap({ ttlMs: options.recentIntentMs, maxSize: MAX_ABSENT_NAMES }, { clock });
    this.#tombstones = new ExpiringMap({ ttlMs: options.tombstoneMs, maxSize: MAX_ABSENT_NAMES }, { clock });
  }

  get size(): number {
    return this.#records.size;
  }

  /** All members. Returns the same frozen array until something changes. */
  members(): readonly Member[] {
    this.#members ??= Object.freeze(Array.from(this.#records.values(), (record) => record.member));
    return this.#members;
  }

  get(name: string): MemberRecord | undefined {
    return this.#records.get(name);
  }

  records(): Iterable<MemberRecord> {
    return this.#records.values();
  }

  /** Number of members with this status. */
  count(status: MemberStatus): number {
    let count = 0;
    for (const { member } of this.#records.values()) if (member.status === status) count += 1;
    return count;
  }

  /** Number of members that the failure detector considers alive or only suspects. */
  liveCount(): number {
    let count = 0;
    for (const { present } of this.#records.values()) if (present) count += 1;
    return count;
  }

  /**
   * Handles a node that was absent, dead or left and that the failure detector now sees. Ignores the status of
   * `member`.
   */
  handleNodeJoined(member: Member): NodeJoinOutcome {
    const now = this.#clock.monotonic();
    const record = this.#records.get(member.name);
    if (record !== undefined) {
      const failedForMs = record.member.status === 'failed' ? now - record.goneSinceMs : undefined;
      record.present = true;
      record.heldLeave = undefined;
      this.#show(record, withStatus(member, 'alive'));
      const event = eventOf('member-join', record.member);
      return failedForMs === undefined ? { event } : { event, failedForMs };
    }
    const intent = this.#recentIntents.get(member.name);
    const created: MutableRecord = {
      member,
      // A removed name continues with its last time; otherwise intents from before its removal would take effect again.
      statusTime: Math.max(intent?.lTime ?? 0, this.#tombstones.get(member.name) ?? 0),
      present: true,
      goneSinceMs: now,
    };
    this.#recentIntents.delete(member.name);
    this.#tombstones.delete(member.name);
    this.#records.set(member.name, created);
    this.#show(created, withStatus(member, intent?.type === 'leave' ? 'leaving' : 'alive'));
    return { event: eventOf('member-join', created.member) };
  }

  /** Handles a node that the failure detector no longer sees. Only intents tell whether it has died or left. */
  nodeLeft(name: string): MemberEvent | undefined {
    const record = this.#records.get(name);
    if (record === undefined || !record.present) return undefined;
    record.present = false;
    record.goneSinceMs = this.#clock.monotonic();
    const held = record.heldLeave;
    record.heldLeave = undefined;
    const wasAnnounced = held !== undefined && held.untilMs > record.goneSinceMs && held.lTime > record.statusTime;
    if (wasAnnounced) record.statusTime = held.lTime;
    if (record.member.status === 'leaving' || wasAnnounced) {
      this.#show(record, withStatus(record.member, 'left'));
      return eventOf('member-leave', record.member);
    }
    if (record.member.status !== 'alive') return undefined;
    this.#show(record, withStatus(record.member, 'failed'));
    return eventOf('member-failed', record.member);
  }

  /**
   * Handles a change of a node's tags, address or versions. Its status is unchanged. A change of versions alone is no
   * event.
   */
  nodeUpdated(member: Member): MemberEvent | undefined {
    const record = this.#records.get(member.name);
    if (record === undefined) return undefined;
    const before = record.member;
    record.heldLeave = undefined;
    this.#show(record, withStatus(member, before.status));
    const isSame =
      before.address === member.address && before.port === member.port && sameTags(before.tags, member.tags);
    return isSame ? undefined : eventOf('member-update', record.member);
  }

  /** Handles an intent to join. */
  joinIntent(name: string, lTime: LamportTime): IntentOutcome {
    const record = this.#records.get(name);
    if (record === undefined) return this.#rememberIntent(name, { type: 'join', lTime });
    if (lTime <= record.statusTime) return OLD;
    record.statusTime = lTime;
    record.heldLeave = undefined;
    if (record.member.status === 'leaving') this.#show(record, withStatus(record.member, 'alive'));
    return NEW;
  }

  /** Handles an intent to leave. For this member itself, only called when it really leaves. */
  leaveIntent(name: string, lTime: LamportTime): IntentOutcome {
    const record = this.#records.get(name);
    if (record === undefined) return this.#rememberIntent(name, { type: 'leave', lTime });
    if (lTime <= record.statusTime) return OLD;
    // Also for members that are leaving or have left. Otherwise, two members with different times for the same
    // departure would pass their intents back and forth forever.
    record.statusTime = lTime;
    record.heldLeave = undefined;
    if (record.member.status === 'alive') {
      this.#show(record, withStatus(record.member, 'leaving'));
    } else if (record.member.status === 'failed') {
      this.#show(record, withStatus(record.member, 'left'));
      return { isNew: true, event: eventOf('member-leave', record.member) };
    }
    return NEW;
  }

  /**
   * Handles a push/pull in which a peer lists the member as left since `peerTime`. Counts as an intent with the next
   * higher time, so that it overrides whatever made both times equal.
   * Differs from serf in three ways. Unknown names are not imported. A member that has already left only adopts the
   * peer's time; with the next higher time, two members would raise it at every push/pull. While the failure detector
   * sees the member, the report is deferred until the member is gone, and dropped if the member shows that it is alive.
   * The report may date from before a restart, and since it is not forwarded, the member could not refute it and would
   * stay "leaving" forever.
   */
  leftElsewhere(name: string, peerTime: LamportTime): IntentOutcome {
    const record = this.#records.get(name);
    if (record === undefined || peerTime < record.statusTime) return OLD;
    if (record.member.status === 'left') {
      record.statusTime = peerTime;
      return OLD;
    }
    if (record.member.status !== 'alive' || !record.present) return this.leaveIntent(name, peerTime + 1);
    record.heldLeave = {
      lTime: peerTime + 1,
      untilMs: this.#clock.monotonic() + this.#options.recentIntentMs,
    };
    return OLD;
  }

  /** Removes a member and, for a while, ignores all intents about it up to its status time. */
  erase(name: string): MemberEvent | undefined {
    const record = this.#records.get(name);
    if (record === undefined) return undefined;
    this.#records.delete(name);
    this.#members = undefined;
    this.#tombstones.set(name, record.statusTime);
    return eventOf('member-reap', record.member);
  }

  #rememberIntent(name: string, intent: RecentIntent): IntentOutcome {
    if (intent.lTime <= (this.#tombstones.get(name) ?? -1)) return OLD;
    const known = this.#recentIntents.get(name);
    if (known !== undefined && known.lTime >= intent.lTime) return OLD;
    this.#recentIntents.set(name, intent);
    return NEW;
  }

  #show(record: MutableRecord, member: Member): void {
    record.member = Object.freeze(member);
    this.#members = undefined;
  }
}

function sameTags(a: Member['tags'], b: Member['tags']): boolean {
  const names = Object.keys(a);
  return names.length === Object.keys(b).length && names.every((name) => Object.hasOwn(b, name) && a[name] === b[name]);
}
