import type { Clock } from '@steppe/runtime';
import { LoopLag } from '@steppe/runtime/internal';
import { joinHostPort, type Member } from '@steppe/values/internal';
import { gossipError } from '../errors.js';
import type { Serf } from '../serf/serf.js';
import type { EventLoss, MemberEvent } from '../serf/serf-event.js';
import { joinHosts } from './join-hosts.js';
import type { MemberErrors } from './member-errors.js';
import type { SeedKeeper } from './seed-keeper.js';

/** A running member of a pool. Each `on…` method returns a function that unsubscribes the listener. */
export interface PoolMember {
  readonly name: string;
  /** The `host:port` through which others can join. */
  readonly address: string;
  /** For queries, key rotation and round-trip estimates. */
  readonly serf: Serf;
  /** All known members with any status, including this one. */
  members(): readonly Member[];
  /** @param hosts - each `host` or `host:port`. @throws GOSSIP_JOIN_FAILED if none answers, GOSSIP_NAME_TAKEN */
  join(hosts: readonly string[]): Promise<void>;
  /** Replaces the tags. @throws GOSSIP_TAGS_TOO_LARGE, GOSSIP_BROADCAST_TIMEOUT */
  setTags(tags: Readonly<Record<string, string>>): Promise<void>;
  /** Sends an event to every member, including this one. @throws USER_EVENT_TOO_LARGE, SERF_NOT_RUNNING */
  send(name: string, payload?: string | Uint8Array): void;
  /** Subscribes to the events with this name. They arrive at most once, in no particular order. */
  on(name: string, listener: (payload: Buffer) => void): () => void;
  /** Subscribes to joins, departures, failures and changes of tags. */
  onMemberChange(listener: (event: MemberEvent) => void): () => void;
  /** See {@link Serf.onMissedEvents}. */
  onMissedEvents(listener: (loss: EventLoss) => void): () => void;
  /** See {@link Serf.onDroppedEvents}. */
  onDroppedEvents(listener: (loss: EventLoss) => void): () => void;
  /** Tells the pool that this member leaves, and stops it. Idempotent. */
  leave(): Promise<void>;
  /** Closes the sockets at once. The other members see a failure. Idempotent. */
  stop(): Promise<void>;
}

interface PoolMemberDeps {
  readonly clock: Clock;
  readonly errors: MemberErrors;
  readonly seeds: SeedKeeper | undefined;
}

/** Takes over a started {@link Serf}. */
export class PoolMemberImpl implements PoolMember {
  readonly name: string;
  readonly address: string;
  readonly serf: Serf;
  readonly #errors: MemberErrors;
  readonly #seeds: SeedKeeper | undefined;
  #isStopped = false;

  constructor(serf: Serf, { clock, errors, seeds }: PoolMemberDeps) {
    this.#seeds = seeds;
    this.#errors = errors;
    const { name, address, port } = serf.local();
    this.name = name;
    this.address = joinHostPort(address, port);
    this.serf = serf;
    const lag = new LoopLag({ clock, onLag: (ms) => serf.noteLoopLag(ms) });
    lag.start();
    void serf.stopped.then(() => lag.stop());
  }

  members(): readonly Member[] {
    return this.serf.members();
  }

  async join(hosts: readonly string[], options: { readonly signal?: AbortSignal } = {}): Promise<void> {
    const { joined, errors } = await this.#errors.watchJoin(() => joinHosts(this.serf, hosts, options));
    if (joined === 0) throw gossipError({ code: 'GOSSIP_JOIN_FAILED' }, errors.join('; ') || 'no address to join');
    this.#seeds?.add(hosts);
  }

  setTags(tags: Readonly<Record<string, string>>): Promise<void> {
    return this.serf.setTags(tags);
  }

  send(name: string, payload: string | Uint8Array = ''): void {
    // Copied, because the event is kept for members that ask later.
    this.serf.userEvent(name, Buffer.from(payload));
  }

  on(name: string, listener: (payload: Buffer) => void): () => void {
    return this.serf.onEvent((event) => {
      if (event.type === 'user' && event.name === name) listener(Buffer.from(event.payload));
    });
  }

  onMemberChange(listener: (event: MemberEvent) => void): () => void {
    return this.serf.onEvent((event) => {
      if ('members' in event) listener(event);
    });
  }

  onMissedEvents(listener: (loss: EventLoss) => void): () => void {
    return this.serf.onMissedEvents(listener);
  }

  onDroppedEvents(listener: (loss: EventLoss) => void): () => void {
    return this.serf.onDroppedEvents(listener);
  }

  async leave(): Promise<void> {
    try {
      if (!this.#isStopped) await this.serf.leave();
    } finally {
      await this.stop();
    }
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.serf.stop();
    await this.serf.stopped;
  }
}
