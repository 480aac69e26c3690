import type { Clock, Logger, Random } from '@steppe/runtime';
import type { EtcdMember } from '@steppe/state/internal';
import { SteppeError } from '@steppe/values';
import { peerUrl, serverIdOf } from './etcd-arguments.js';
import { nextBootstrapStep, type Peer } from './bootstrap.js';
import type { Cluster, MemberRecord } from './member-state-file.js';

export interface ClusterDiscoveryOptions {
  readonly serverId: string;
  /** `server.bootstrap_expect` */
  readonly expect: number;
}

export interface ClusterDiscoveryDeps {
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
  readonly propose: (serverId: string, proposal: BootstrapProposal) => Promise<boolean>;
  /** Connects this server to a cluster, and lists its members. */
  readonly membersOf: (cluster: Cluster) => Promise<readonly EtcdMember[]>;
  /** @throws an `Error` if the installed etcd is incompatible with the running members */
  readonly checkJoin: (others: readonly Peer[]) => Promise<void>;
}

/** A proposal to bootstrap a cluster. A server accepts one at a time. */
export interface BootstrapProposal {
  /** Id of the future cluster. */
  readonly id: string;
  /** By server id. */
  readonly members: readonly string[];
}

/** The initial configuration of a member. */
export type InitialConfig = Pick<MemberRecord, 'cluster' | 'first' | 'isEmpty'>;

/** How long an accepted proposal blocks others, in milliseconds. */
const PROPOSAL_TTL_MS = 10_000;

/** Finds a cluster for a server that has no member yet: joins that of its peers, or bootstraps one with them. */
export class ClusterDiscovery {
  readonly #options: ClusterDiscoveryOptions;
  readonly #deps: ClusterDiscoveryDeps;
  #proposal: (BootstrapProposal & { readonly madeAt: number }) | undefined;

  constructor(options: ClusterDiscoveryOptions, deps: ClusterDiscoveryDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** @throws an `Error` that says what the server is waiting for */
  async next(others: readonly Peer[]): Promise<InitialConfig> {
    const { serverId, expect } = this.#options;
    if (await this.#deps.hasEarlierState()) {
      if (others.some(({ report }) => report?.cluster !== undefined)) {
        throw new Error(
          'this server has its own region state: to join the existing cluster, stop it and delete its data_dir',
        );
      }
      return this.#bootstrap([serverId], { isEmpty: true });
    }
    const proposal = this.#proposal;
    if (proposal !== undefined && others.some(({ report }) => report?.cluster?.id === proposal.id)) {
      // A later member of this server joins the cluster as any other does.
      this.#proposal = undefined;
      return {
        cluster: { id: proposal.id, epoch: 0 },
        first: { members: proposal.members, state: 'new' },
        isEmpty: false,
      };
    }
    const step = nextBootstrapStep({ id: serverId, expect }, others);
    if (step.kind === 'wait')
      throw step.code === undefined ? new Error(step.reason) : new SteppeError({ code: step.code }, step.reason);
    return step.kind === 'join' ? this.#join(step.cluster, others) : this.#propose(step.members);
  }

  /** Accepts a proposal, unless another one is still pending or this server has its own state. */
  async acceptProposal({ id, members }: BootstrapProposal): Promise<boolean> {
    const nowMs = this.#deps.clock.monotonic();
    const isBound = this.#proposal !== undefined && this.#proposal.madeAt + PROPOSAL_TTL_MS > nowMs;
    if ((isBound && this.#proposal?.id !== id) || (await this.#deps.hasEarlierState())) return false;
    this.#proposal = { id, members, madeAt: nowMs };
    return true;
  }

  #bootstrap(members: readonly string[], { id = this.#deps.random.uuid(), isEmpty = false } = {}): InitialConfig {
    this.#deps.logger.info('bootstrapping the region', { servers: members.length });
    return { cluster: { id, epoch: 0 }, first: { members, state: 'new' }, isEmpty };
  }

  async #propose(members: readonly string[]): Promise<InitialConfig> {
    const proposal: BootstrapProposal = { id: this.#deps.random.uuid(), members };
    const partners = members.filter((id) => id !== this.#options.serverId);
    const answers = await Promise.allSettled(partners.map((id) => this.#deps.propose(id, proposal)));
    if (answers.every((answer) => answer.status === 'fulfilled' && answer.value))
      return this.#bootstrap(members, proposal);
    throw new Error('not all servers are ready to bootstrap the region');
  }

  /** Joins a running cluster, once its leader has added this server. */
  async #join(cluster: Cluster, others: readonly Peer[]): Promise<InitialConfig> {
    const members = await this.#deps.membersOf(cluster);
    await this.#deps.checkJoin(others);
    const own = members.find(({ peerUrls }) => peerUrls.includes(peerUrl(this.#options.serverId)));
    // A member with a name has been started before, so its data is lost. The leader will replace it.
    if (own === undefined || own.name !== '') throw new Error('waiting for the leader to add this server');
    const ids = members.flatMap(({ peerUrls }) => serverIdOf(peerUrls) ?? []);
    return { cluster, first: { members: ids, state: 'existing' }, isEmpty: false };
  }
}
