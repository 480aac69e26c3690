import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { Deferred, Pause } from '@steppe/runtime';
import type { EngineTrouble, EtcdMemberStatus } from '@steppe/state';
import { EtcdMembership } from '@steppe/state';
import { errorMessage } from '@steppe/values';
import { isDeepStrictEqual } from 'node:util';
import { KeeperLink } from '../keeper/keeper-link.js';
import type { EtcdCommand, EtcdExit, ForeignQuestion, TunnelTls } from '../keeper/keeper-messages.js';
import { socketName } from '../keeper/keeper-messages.js';
import { VersionGuard, VersionRefused } from '../versions/version-guard.js';
import type { Pledge } from './cluster-search.js';
import { ClusterSearch } from './cluster-search.js';
import type { EtcdOptions } from './etcd-arguments.js';
import { etcdArguments } from './etcd-arguments.js';
import { findEtcd } from './etcd-program.js';
import type { MemberReport, Neighbour } from './founding.js';
import type { Cluster, MemberNotes } from './member-notes.js';
import { MemberNotebook } from './member-notes.js';
import { recoverAlone } from './recover-alone.js';
import { RecoveryRequest } from './recovery-request.js';
import type { KnownServer } from './known-server.js';
import { Neighbours } from './neighbours.js';
import { Trouble } from './trouble.js';

export interface OwnMemberOptions extends EtcdOptions {
  /** The member's directory, accessible only to this user. */
  readonly folder: string;
  readonly serverId: string;
  readonly region: string;
  /** `server.bootstrap_expect` */
  readonly expect: number;
  /** Listen address for the tunnels of other servers. */
  readonly host: string;
  readonly port: number;
  /** Name or path of the etcd binary. */
  readonly program: string;
  /** An etcd version that is started even if the upgrade or downgrade to it is unsafe or unknown. */
  readonly forceVersion?: string;
  /** Directories to search for the binary, in the format of `PATH`. */
  readonly searchPath: string;
  /** How long etcd keeps running without its agent, in milliseconds. */
  readonly lingerMs: number;
  /** Path of the supervisor's script. Default: the one in this package. */
  readonly keeperProgram?: string;
}

/** The server's state from before it used etcd. */
interface EarlierState {
  exists(): Promise<boolean>;
  /** Copies it to the cluster, whose only member is this server. Idempotent. */
  copy(): Promise<void>;
}

export interface OwnMemberDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The other servers of the region. */
  readonly servers: () => readonly KnownServer[];
  /** `undefined` if servers cannot authenticate each other. */
  readonly tls: () => TunnelTls | undefined;
  readonly earlier: EarlierState;
  /** Whether this server is leaving the region. */
  readonly isLeaving: () => boolean;
}

/** Check interval in milliseconds: until the member is healthy, and afterwards. */
const CHECK_MS = { soon: 200, later: 2_000 };
type Program = Pick<EtcdCommand, 'program' | 'version'>;
const AT_REST = { isWorking: false, logIndex: 0 };

/**
 * This server's etcd member. Joins or bootstraps the region's cluster, keeps the member connected, and rejoins with
 * empty data if the cluster has moved on without it.
 */
export class OwnMember {
  readonly #options: OwnMemberOptions;
  readonly #deps: OwnMemberDeps;
  readonly #link: KeeperLink;
  readonly #notebook: MemberNotebook;
  readonly #membership: EtcdMembership;
  readonly #neighbours: Neighbours;
  readonly #search: ClusterSearch;
  readonly #recovery: RecoveryRequest;
  readonly #guard: VersionGuard;
  readonly #trouble: Trouble;
  readonly #pause: Pause;
  readonly #joined = new Deferred<void>();
  /** Cached, so that a package upgrade on all machines does not restart all members at once. */
  #program: Program | undefined;
  /** Whether `#program` may open the data, or join the cluster if there is no data. */
  #isApproved = false;
  #isStopping = false;
  #wasRemoved = false;
  #running: Promise<void> = Promise.resolve();
  /** The cluster that a server without a member is about to join. */
  #target: Cluster | undefined;
  #status = AT_REST;

  /** @throws an `Error` if `member.json` is unreadable */
  constructor(options: OwnMemberOptions, deps: OwnMemberDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#pause = new Pause(deps);
    this.#trouble = new Trouble(deps);
    this.#notebook = new MemberNotebook(options.folder);
    this.#recovery = new RecoveryRequest(options.folder);
    this.#link = new KeeperLink(options.folder, options, {
      ...deps,
      onQuestion: (question) => this.#answer(question),
      onExit: (exit) => this.#onExit(exit),
    });
    this.#membership = new EtcdMembership({ addresses: () => this.clientAddresses }, deps);
    this.#neighbours = new Neighbours({ servers: deps.servers, report: (id) => this.report(id) });
    this.#guard = new VersionGuard(options, {
      notebook: this.#notebook,
      runningVersion: async (id) => (await this.#statusOf(id))?.version,
      logger: deps.logger,
    });
    this.#search = new ClusterSearch(options, {
      ...deps,
      hasEarlierState: () => deps.earlier.exists(),
      askPledge: (id, pledge) => this.#link.ask<boolean>(id, 'pledge', pledge),
      membersOf: async (cluster) => {
        this.#target = cluster;
        await this.#connectServers();
        this.#joined.resolve();
        return this.#membership.list();
      },
      checkJoin: async (others) => {
        await this.#guard.checkJoin(this.#program?.version ?? '', others);
        this.#isApproved = true;
      },
    });
    if (this.isMember) this.#joined.resolve();
  }

  get serverId(): string {
    return this.#options.serverId;
  }

  /** Whether this server belongs to a cluster. */
  get isMember(): boolean {
    return this.#notebook.notes?.isEmpty === false;
  }

  /** Why the member is not healthy; `undefined` if it is. */
  get trouble(): EngineTrouble | undefined {
    const { reason, isRefusal } = this.#trouble;
    return reason === undefined ? undefined : { message: reason, isWritable: false, needsOperator: isRefusal };
  }

  /** Client addresses of all members, the local one first. */
  get clientAddresses(): readonly string[] {
    return [this.serverId, ...this.#neighbours.withMember].map((id) => this.addressOf(id));
  }

  /** Resolves when the server knows the cluster, and can read its data. */
  get joined(): Promise<void> {
    return this.#joined.promise;
  }

  /** Client address of a server's member. */
  addressOf(serverId: string): string {
    return `unix:${this.#link.pathOf(socketName(serverId, 'client'))}`;
  }

  start(): void {
    // A rolling upgrade must not see a healthy server before its etcd has been checked.
    this.#trouble.begin('the member is starting');
    this.#running = this.#run();
  }

  /** Leaves etcd running for the next agent. */
  async stop(): Promise<void> {
    await this.#end();
    this.#link.close();
  }

  /** Stops the member permanently. Its data is kept in `data.old`. */
  async dissolve(): Promise<void> {
    await this.#end();
    await this.#link.end();
    this.#notebook.forget();
  }

  /** Called when the servers have changed. */
  wake(): void {
    this.#pause.wake();
  }

  /** Requests the report of another server. */
  report(serverId: string): Promise<MemberReport> {
    return this.#link.ask<MemberReport>(serverId, 'report');
  }

  async #end(): Promise<void> {
    this.#isStopping = true;
    this.#pause.wake();
    await this.#running;
    this.#membership.close();
  }

  async #run(): Promise<void> {
    while (!this.#isStopping) {
      try {
        await this.#check();
        this.#trouble.end();
      } catch (error) {
        this.#trouble.begin(errorMessage(error), { isRefusal: error instanceof VersionRefused });
      }
      await this.#pause.wait(this.#status.isWorking || this.#trouble.isRefusal ? CHECK_MS.later : CHECK_MS.soon);
    }
  }

  /** @throws an `Error` that says what is missing */
  async #check(): Promise<void> {
    // The leader is about to remove this member, and etcd keeps running until then.
    if (this.#deps.isLeaving()) return;
    const program = await this.#findProgram();
    await this.#connectServers();
    if (this.#wasRemoved) await this.#startOver('its member was removed from the cluster');
    const { notes } = this.#notebook;
    const others = await this.#neighbours.ask(notes?.servers ?? {});
    if (notes !== undefined) {
      await this.#keep(program, notes, others);
      return;
    }
    if (this.#recovery.accept(this.#deps.clock.now())) {
      this.#recovery.reply({ refusal: 'this server has no region state' });
    }
    if (others.every(({ report }) => report?.cluster === undefined)) this.#guard.checkFounding(program.version, others);
    const beginning = await this.#search.next(others);
    this.#notebook.write({ ...beginning, version: 1, hasWorked: false, servers: {} });
    this.#target = undefined;
    this.#pause.wake();
  }

  /** Searches again after a version was refused, so that installing the right etcd needs no restart. */
  async #findProgram(): Promise<Program> {
    if (this.#program !== undefined && !this.#trouble.isRefusal) return this.#program;
    this.#isApproved = false;
    this.#program = await findEtcd(this.#options.program, this.#options.searchPath);
    return this.#program;
  }

  async #connectServers(): Promise<void> {
    const { serverId, region, host, port } = this.#options;
    const { notes } = this.#notebook;
    const tls = this.#deps.tls();
    if (tls === undefined) {
      throw new Error(
        'replication between servers requires the same server.encrypt on all of them, or tls { rpc = true }',
      );
    }
    const servers = this.#neighbours.addresses(notes?.servers ?? {});
    const cluster = nameOf(notes?.cluster ?? this.#target);
    await this.#link.update({ self: serverId, region, host, port, tls, cluster, servers });
    if (notes !== undefined && !isDeepStrictEqual(servers, notes.servers)) this.#notebook.update({ servers });
  }

  /** Keeps the member running. @throws an `Error` if it is not healthy */
  async #keep(program: Program, notes: MemberNotes, others: readonly Neighbour[]): Promise<void> {
    const better = others.find(({ report }) => report?.cluster !== undefined && this.#yieldsTo(report.cluster, notes));
    if (better !== undefined) {
      await this.#startOver(`server ${better.name} has newer data`);
      return;
    }
    await this.#approve(program, others);
    const command = { ...program, args: etcdArguments(this.serverId, notes, this.#options) };
    await this.#link.run(command).catch((error: unknown) => {
      // The supervisor refuses a binary that was replaced after the check.
      this.#program = undefined;
      throw error;
    });
    await this.#readStatus();
    if (this.#status.isWorking && (!notes.hasWorked || notes.isEmpty)) {
      if (notes.isEmpty) await this.#deps.earlier.copy();
      this.#notebook.update({ hasWorked: true, isEmpty: false });
    }
    if (this.#status.isWorking) this.#guard.didWork(program.version);
    if (this.isMember) this.#joined.resolve();
    if (this.#recovery.accept(this.#deps.clock.now())) {
      await this.#recover(notes, command, others);
      return;
    }
    const stranger = others.find(
      ({ report }) => report?.cluster !== undefined && nameOf(report.cluster) !== nameOf(notes.cluster),
    );
    if (stranger !== undefined) {
      throw new Error(
        `server ${stranger.name} belongs to a different etcd cluster: stop one of the two servers, and delete its data_dir`,
      );
    }
    if (this.#status.isWorking) return;
    const isAlone = others.some(({ report }) => report?.cluster?.isWorking === true);
    throw new Error(
      isAlone ? 'etcd is failing on this server only: see its log' : 'the etcd cluster has no quorum',
    );
  }

  /** Leaves a member running that still uses the previous binary. @throws VersionRefused */
  async #approve({ version }: Program, others: readonly Neighbour[]): Promise<void> {
    if (this.#isApproved) return;
    try {
      await this.#guard.checkStart(version, others);
      this.#isApproved = true;
    } catch (error) {
      await this.#readStatus();
      if (this.#recovery.accept(this.#deps.clock.now())) this.#recovery.reply({ refusal: errorMessage(error) });
      throw error;
    }
  }

  /** Whether a peer's cluster supersedes the local one. A cluster with a quorum never discards its writes. */
  #yieldsTo(theirs: NonNullable<MemberReport['cluster']>, { cluster, hasWorked }: MemberNotes): boolean {
    if (this.#status.isWorking) return false;
    return theirs.id === cluster.id ? theirs.epoch > cluster.epoch : !hasWorked && theirs.isWorking;
  }

  /** Forces a new cluster from the local data, unless a peer has newer data. */
  async #recover(notes: MemberNotes, command: EtcdCommand, others: readonly Neighbour[]): Promise<void> {
    const refusal = await recoverAlone(others, {
      clock: this.#deps.clock,
      logIndex: this.#status.logIndex,
      isWorking: async () => isLed(await this.#statusOf(this.serverId)),
      restart: (...more) => this.#link.run({ ...command, args: [...command.args, ...more] }),
    });
    if (refusal === undefined) {
      const cluster = { ...notes.cluster, epoch: notes.cluster.epoch + 1 };
      this.#notebook.update({ cluster, servers: {} });
      await this.#link.run(command);
      this.#deps.logger.warn('recovered as a single-server cluster from local data', { epoch: cluster.epoch });
    }
    this.#recovery.reply(refusal === undefined ? {} : { refusal });
  }

  /** Discards the member, and rejoins as a new server. */
  async #startOver(reason: string): Promise<void> {
    this.#deps.logger.warn('discarding local data and rejoining the cluster', { reason });
    await this.#link.halt();
    this.#notebook.forget();
    this.#wasRemoved = false;
    this.#isApproved = false;
    this.#status = AT_REST;
  }

  async #readStatus(): Promise<void> {
    const status = await this.#statusOf(this.serverId);
    this.#status = { isWorking: isLed(status), logIndex: status?.raftIndex ?? 0 };
  }

  #statusOf(serverId: string): Promise<EtcdMemberStatus | undefined> {
    return this.#membership.status(this.addressOf(serverId)).catch(() => undefined);
  }

  #onExit({ wasRemoved, reason }: EtcdExit): void {
    this.#wasRemoved = wasRemoved;
    if (wasRemoved) this.#pause.wake();
    else if (this.#trouble.isRefusal) {
      this.#deps.logger.error('etcd exited', { reason });
      // The supervisor of an earlier release would restart the refused binary.
      this.#link.halt().catch(() => undefined);
    } else this.#deps.logger.error('etcd exited, restarting it', { reason });
  }

  #answer({ name, body }: ForeignQuestion): unknown {
    const { notes } = this.#notebook;
    if (name === 'pledge') return notes === undefined && this.#search.takePledge(body as Pledge);
    if (name !== 'report') throw new Error(`unknown peer request "${name}"`);
    const own = { expect: this.#options.expect, etcdVersion: this.#program?.version };
    const report: MemberReport =
      notes === undefined || notes.isEmpty
        ? { ...own, isHeldBack: !this.#isApproved }
        : { ...own, cluster: { ...notes.cluster, ...this.#status } };
    return report;
  }
}

const isLed = (status: EtcdMemberStatus | undefined): boolean => status !== undefined && status.leader !== 0n;

/** Tunnels only connect members whose clusters have the same name. */
const nameOf = (cluster: Cluster | undefined): string =>
  cluster === undefined ? '' : `${cluster.id}/${cluster.epoch}`;
