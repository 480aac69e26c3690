import { Backoff, type Clock, type Logger, type Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { Commit, Mutation } from '../../change/commit.js';
import type { BlobChanges, EtcdBlobs } from './etcd-blobs.js';
import type { EtcdClient } from './etcd-client.js';
import { EventGroups } from './etcd-events.js';
import { rangeEnd, type EtcdKeys } from './etcd-keys.js';
import { toMutation, toPosition, type Position } from './etcd-rows.js';
import { EVENT_PUT, type WatchEvent, type WatchResponse } from './wire/etcd-messages.js';

export interface EtcdFollowerDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Position of the newest commit applied here. */
  readonly position: () => Position;
  readonly blobs: () => EtcdBlobs;
  /** The mutations of a commit that this server is writing. Their rows need not be decoded again. */
  readonly ownMutations: (head: Position) => readonly Mutation[] | undefined;
  onCommit(commit: Commit, head: Position, blobs: BlobChanges): void;
  /** Called when data arrives, even if only part of a commit. */
  onProgress(): void;
  /** Called when the watch has a gap, so that the whole state has to be read again. */
  onGap(reason: string): void;
}

/** Backoff between watches that deliver nothing. */
const RETRY = { baseMs: 100, maxMs: 3_000 };
/**
 * etcd loads the whole backlog of a watch at once, and answers nothing meanwhile. That can outlast our timeouts each time, and
 * keep the region from electing a leader. So after this many attempts, the state is read in pages instead.
 */
const MAX_REPLAYS = 3;

/** Delivers the commits of other servers in order. Each watch resumes where the previous one ended. */
export class EtcdFollower {
  readonly #deps: EtcdFollowerDeps;
  #stopWatch: () => void = () => undefined;
  #retry: Timer | undefined;
  /** Counts consecutive watches that ended without delivering anything. */
  readonly #backoff = new Backoff(RETRY);
  /** Revision at which the next watch starts. */
  #next = 0;
  /** Watches that have failed to get beyond `#next`, since a member was seen to have that revision. */
  #failedReplays = 0;

  constructor(deps: EtcdFollowerDeps) {
    this.#deps = deps;
  }

  /** Follows changes from `revision` on, and stops any earlier watch. */
  follow(revision: number): void {
    this.stop();
    const { client, keys, logger, clock } = this.#deps;
    const groups = new EventGroups();
    if (revision !== this.#next) this.#failedReplays = 0;
    this.#next = revision;
    // A member that still works on an earlier attempt does not even confirm this one.
    let hasBacklog = this.#failedReplays > 0;
    const range = { key: keys.state, rangeEnd: rangeEnd(keys.state), fragment: true };
    this.#stopWatch = client.watch(
      { ...range, startRevision: revision },
      {
        onResponse: (response) => {
          if (response.created) hasBacklog ||= (response.header?.revision ?? 0) >= revision;
          if (!response.created && !response.canceled) this.#backoff.reset();
          if (response.events.length > 0) this.#deps.onProgress();
          const reason = this.#findGap(response, groups);
          if (reason === undefined) this.didReach(this.#deps.position().revision);
          else {
            this.stop();
            this.#deps.onGap(reason);
          }
        },
        onEnd: (error) => {
          if (this.#next !== revision) this.#failedReplays = 0;
          else if (hasBacklog) this.#failedReplays += 1;
          if (this.#failedReplays >= MAX_REPLAYS) {
            this.#failedReplays = 0;
            this.#deps.onGap('etcd keeps failing to deliver the missed changes');
            return;
          }
          const waitMs = this.#backoff.next();
          const fields = { error: errorMessage(error), retry_ms: waitMs };
          if (this.#backoff.failures === 1) logger.debug('state watch ended', fields);
          else logger.warn('state watch keeps failing', fields);
          this.#retry = clock.setTimer(waitMs, () => this.restart());
        },
      },
    );
  }

  /** Continues with a new watch, on the client's current member. */
  restart(): void {
    this.follow(this.#next);
  }

  /** Called when all commits up to `revision` have been applied, so that earlier changes are no longer needed. */
  didReach(revision: number): void {
    this.#next = Math.max(this.#next, revision + 1);
  }

  stop(): void {
    this.#retry?.cancel();
    this.#stopWatch();
  }

  /** @returns the reason if there is a gap. Never throws, because it runs in a stream callback. */
  #findGap(response: WatchResponse, groups: EventGroups): string | undefined {
    if (response.compactRevision > 0) return 'the required revision was compacted';
    try {
      return this.#deliver(response, groups);
    } catch (error) {
      this.#deps.logger.error('failed to decode state change', { error: errorMessage(error) });
      return 'a change could not be decoded';
    }
  }

  /** @returns the reason if there is a gap */
  #deliver(response: WatchResponse, groups: EventGroups): string | undefined {
    const blobs = this.#deps.blobs();
    const { keys, position } = this.#deps;
    for (const { revision, events } of groups.take(response)) {
      const { generation, revision: known } = position();
      if (revision <= known) continue;
      const stored = events.find(({ kv, type }) => type === EVENT_PUT && kv?.key.toString('utf8') === keys.head);
      if (stored?.kv === undefined) {
        // These are chunks, or rows of a generation that is not in use yet, or no longer.
        for (const { type, kv } of events) if (type === EVENT_PUT && kv !== undefined) blobs.addChunk(kv);
        continue;
      }
      const head = toPosition(stored.kv);
      if (head.generation !== generation) return 'the state was replaced';
      const mutations = this.#deps.ownMutations(head) ?? toMutations(events, keys.rows(generation), blobs);
      if (mutations === undefined) return 'a chunk of a large row was missed';
      this.#deps.onCommit({ index: revision + head.offset, mutations }, head, blobs.changesIn(events));
    }
    return undefined;
  }
}

/** @returns `undefined` if a blob is incomplete */
function toMutations(events: readonly WatchEvent[], prefix: string, blobs: EtcdBlobs): readonly Mutation[] | undefined {
  const mutations: Mutation[] = [];
  for (const { type, kv: row } of events) {
    const kv = row && blobs.resolve(row);
    if (kv === undefined) return undefined;
    mutations.push(...toMutation({ type, kv }, prefix));
  }
  return mutations;
}
