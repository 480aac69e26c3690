import type { Clock, Logger, Random } from '@steppe/runtime';
import type { EtcdMember } from '@steppe/state';
import { peerUrl, serverIdOf } from './etcd-arguments.js';
import type { Neighbour } from './founding.js';
import { foundingStep } from './founding.js';
import type { Cluster, MemberNotes } from './member-notes.js';

export interface ClusterSearchOptions {
  readonly serverId: string;
  /** `server.bootstrap_expect` */
  readonly expect: number;
}

export interface ClusterSearchDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Whether this server has state from running as a single server. */
  readonly hasEarlierState: () => Promise<boolean>;
  /**
   * Sends a bootstrap proposal to another server.
   * @returns whether it accepts
   * @throws an `Error` if it does not respond
   */
  readonly askPledge: (serverId: string, pledge: Pledge) => Promise<boolean>;
  /** Connects this server to a cluster, and lists its members. */
  readonly membersOf: (cluster: Cluster) => Promise<readonly EtcdMember[]>;
  /** @throws an `Error` if the installed etcd is incompatible with the running members */
  readonly checkJoin: (others: readonly Neighbour[]) => Promise<void>;
}

/** A proposal to bootstrap a cluster. A server accepts one at a time. */
export interface Pledge {
  /** Id of the future cluster. */
  readonly id: string;
  /** By server id. */
  readonly members: readonly string[];
}

/** The initial configuration of a member. */
export type Beginning = Pick<MemberNotes, 'cluster' | 'first' | 'isEmpty'>;

/** How long an accepted proposal blocks others, in milliseconds. */
const PLEDGE_MS = 10_000;

/** Finds a cluster for a server that has no member yet: joins that of its peers, or bootstraps one with them. */
export class ClusterSearch {
  readonly #options: ClusterSearchOptions;
  readonly #deps: ClusterSearchDeps;
  #pledge: (Pledge & { readonly madeAt: number }) | undefined;

  constructor(options: ClusterSearchOptions, deps: ClusterSearchDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** @throws an `Error` that says what the server is waiting for */
  async next(others: readonly Neighbour[]): Promise<Beginning> {
    const { serverId, expect } = this.#options;
    if (await this.#deps.hasEarlierState()) {
      if (others.some(({ report }) => report?.cluster !== undefined)) {
        throw new Error(
          'this server has its own region state: to join the existing cluster, stop it and delete its data_dir',
        );
      }
      return this.#founding([serverId], { isEmpty: true });
    }
    const pledge = this.#pledge;
    if (pledge !== undefined && others.some(({ report }) => report?.cluster?.id === pledge.id)) {
      return { cluster: { id: pledge.id, epoch: 0 }, first: { members: pledge.members, state: 'new' }, isEmpty: false };
    }
    const step = foundingStep({ id: serverId, expect }, others);
    if (step.kind === 'wait') throw new Error(step.reason);
    return step.kind === 'join' ? this.#join(step.cluster, others) : this.#found(step.members);
  }

  /** Accepts a proposal, unless another one is still pending or this server has its own state. */
  async takePledge({ id, members }: Pledge): Promise<boolean> {
    const nowMs = this.#deps.clock.monotonic();
    const isBound = this.#pledge !== undefined && this.#pledge.madeAt + PLEDGE_MS > nowMs;
    if ((isBound && this.#pledge?.id !== id) || (await this.#deps.hasEarlierState())) return false;
    this.#pledge = { id, members, madeAt: nowMs };
    return true;
  }

  #founding(members: readonly string[], { id = this.#deps.random.uuid(), isEmpty = false } = {}): Beginning {
    this.#deps.logger.info('bootstrapping the region', { servers: members.length });
    return { cluster: { id, epoch: 0 }, first: { members, state: 'new' }, isEmpty };
  }

  async #found(members: readonly string[]): Promise<Beginning> {
    const pledge: Pledge = { id: this.#deps.random.uuid(), members };
    const partners = members.filter((id) => id !== this.#options.serverId);
    const answers = await Promise.allSettled(partners.map((id) => this.#deps.askPledge(id, pledge)));
    if (answers.every((answer) => answer.status === 'fulfilled' && answer.value))
      return this.#founding(members, pledge);
    throw new Error('not all servers are ready to bootstrap the region');
  }

  /** Joins a running cluster, once its leader has added this server. */
  async #join(cluster: Cluster, others: readonly Neighbour[]): Promise<Beginning> {
    const members = await this.#deps.membersOf(cluster);
    await this.#deps.checkJoin(others);
    const own = members.find(({ peerUrls }) => peerUrls.includes(peerUrl(this.#options.serverId)));
    // A member with a name has been started before, so its data is lost. The leader will replace it.
    if (own === undefined || own.name !== '') throw new Error('waiting for the leader to add this server');
    const ids = members.flatMap(({ peerUrls }) => serverIdOf(peerUrls) ?? []);
    return { cluster, first: { members: ids, state: 'existing' }, isEmpty: false };
  }
}
