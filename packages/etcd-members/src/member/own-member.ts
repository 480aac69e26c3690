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
  /** Folder of the member, which only this user can open. */
  readonly folder: string;
  readonly serverId: string;
  readonly region: string;
  /** `server.bootstrap_expect` */
  readonly expect: number;
  /** Where the keepers of other servers connect. */
  readonly host: string;
  readonly port: number;
  /** Name or path of etcd. */
  readonly program: string;
  /** A version of etcd that is started even if the step to it is unsafe or unknown. */
  readonly forceVersion?: string;
  /** Folders in which it is searched. */
  readonly searchPath: string;
  /** How long etcd goes on without its agent, in milliseconds. */
  readonly lingerMs: number;
  /** Path of the program of the keeper; default: the one of this package. */
  readonly keeperProgram?: string;
}

/** State that the server had before it stored it in etcd. */
interface EarlierState {
  exists(): Promise<boolean>;
  /** Copies it to the cluster, of which this server is the only member. Can be repeated. */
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

/** Time between two checks, in milliseconds: until the member works, and afterwards. */
const CHECK_MS = { soon: 200, later: 2_000 };
type Program = Pick<EtcdCommand, 'program' | 'version'>;
const AT_REST = { isWorking: false, logIndex: 0 };

/**
 * The etcd member of this server, which it runs together with the other servers of the region. It joins their cluster, keeps
 * the member connected, and starts over when the others have gone on without it.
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
  /** Kept while it runs, so that a package upgrade on all machines does not restart all members at once. */
  #program: Program | undefined;
  /** Whether `#program` may open the data, or join the others if there is none. */
  #isApproved = false;
  #isStopping = false;
  #wasRemoved = false;
  #running: Promise<void> = Promise.resolve();
  /** The cluster that a server without a member is about to join. */
  #target: Cluster | undefined;
  #status = AT_REST;

  /** @throws an `Error` if the notes in the folder cannot be used */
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

  /** Why the member does not work; `undefined` if it does. */
  get trouble(): EngineTrouble | undefined {
    const { reason, isRefusal } = this.#trouble;
    return reason === undefined ? undefined : { message: reason, isWritable: false, needsOperator: isRefusal };
  }

  /** Addresses of all members for etcd's clients, the own one first. */
  get clientAddresses(): readonly string[] {
    return [this.serverId, ...this.#neighbours.withMember].map((id) => this.addressOf(id));
  }

  /** Resolves when the server knows the cluster, and can read its data. */
  get joined(): Promise<void> {
    return this.#joined.promise;
  }

  /** Address of a server's member for etcd's clients. */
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

  /** Ends the member for good. Its data is kept beside the folder. */
  async dissolve(): Promise<void> {
    await this.#end();
    await this.#link.end();
    this.#notebook.forget();
  }

  /** Called when the servers have changed. */
  wake(): void {
    this.#pause.wake();
  }

  /** Asks the agent of another server about its member. */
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
    // The others remove its member now, while etcd goes on until then.
    if (this.#deps.isLeaving()) return;
    const program = await this.#findProgram();
    await this.#connectServers();
    if (this.#wasRemoved) await this.#startOver('they have removed its member');
    const { notes } = this.#notebook;
    const others = await this.#neighbours.ask(notes?.servers ?? {});
    if (notes !== undefined) {
      await this.#keep(program, notes, others);
      return;
    }
    if (this.#recovery.accept(this.#deps.clock.now())) {
      this.#recovery.reply({ refusal: 'this server has no data of the region' });
    }
    if (others.every(({ report }) => report?.cluster === undefined)) this.#guard.checkFounding(program.version, others);
    const beginning = await this.#search.next(others);
    this.#notebook.write({ ...beginning, version: 1, hasWorked: false, servers: {} });
    this.#target = undefined;
    this.#pause.wake();
  }

  /** Looks again after a refusal, so that putting the right etcd back is enough. */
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
        'servers that store the state together need server.encrypt, the same on all of them, or tls { rpc = true }',
      );
    }
    const servers = this.#neighbours.addresses(notes?.servers ?? {});
    const cluster = nameOf(notes?.cluster ?? this.#target);
    await this.#link.update({ self: serverId, region, host, port, tls, cluster, servers });
    if (notes !== undefined && !isDeepStrictEqual(servers, notes.servers)) this.#notebook.update({ servers });
  }

  /** Keeps the member running. @throws an `Error` if it does not work */
  async #keep(program: Program, notes: MemberNotes, others: readonly Neighbour[]): Promise<void> {
    const better = others.find(({ report }) => report?.cluster !== undefined && this.#yieldsTo(report.cluster, notes));
    if (better !== undefined) {
      await this.#startOver(`server ${better.name} has newer data`);
      return;
    }
    await this.#approve(program, others);
    const command = { ...program, args: etcdArguments(this.serverId, notes, this.#options) };
    await this.#link.run(command).catch((error: unknown) => {
      // The keeper starts no program that has been replaced since it was checked.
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
        `server ${stranger.name} has a different state of the region: stop one of the two, and delete its data_dir`,
      );
    }
    if (this.#status.isWorking) return;
    const isAlone = others.some(({ report }) => report?.cluster?.isWorking === true);
    throw new Error(
      isAlone ? 'etcd fails on this server only, as its log explains' : 'there is no majority of the members',
    );
  }

  /** A member that is still running with the previous program is left alone. @throws VersionRefused */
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

  /** Whether another server's cluster replaces the own one. A majority never gives up what it has written. */
  #yieldsTo(theirs: NonNullable<MemberReport['cluster']>, { cluster, hasWorked }: MemberNotes): boolean {
    if (this.#status.isWorking) return false;
    return theirs.id === cluster.id ? theirs.epoch > cluster.epoch : !hasWorked && theirs.isWorking;
  }

  /** Continues with the data of this server alone, if that loses nothing that the others have. */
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
      this.#deps.logger.warn('this server continues alone, with its own data', { epoch: cluster.epoch });
    }
    this.#recovery.reply(refusal === undefined ? {} : { refusal });
  }

  /** Forgets the member, and joins the others as a new server. */
  async #startOver(reason: string): Promise<void> {
    this.#deps.logger.warn('joining the other servers again, without the own data', { reason });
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
      this.#deps.logger.error('etcd has ended', { reason });
      // The keeper of an earlier release would start the refused program.
      this.#link.halt().catch(() => undefined);
    } else this.#deps.logger.error('etcd has ended, starting it again', { reason });
  }

  #answer({ name, body }: ForeignQuestion): unknown {
    const { notes } = this.#notebook;
    if (name === 'pledge') return notes === undefined && this.#search.takePledge(body as Pledge);
    if (name !== 'report') throw new Error(`an agent has no answer to "${name}"`);
    const own = { expect: this.#options.expect, etcdVersion: this.#program?.version };
    const report: MemberReport =
      notes === undefined || notes.isEmpty
        ? { ...own, isHeldBack: !this.#isApproved }
        : { ...own, cluster: { ...notes.cluster, ...this.#status } };
    return report;
  }
}

const isLed = (status: EtcdMemberStatus | undefined): boolean => status !== undefined && status.leader !== 0n;

/** Members with different names are not connected. */
const nameOf = (cluster: Cluster | undefined): string =>
  cluster === undefined ? '' : `${cluster.id}/${cluster.epoch}`;
