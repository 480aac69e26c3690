import { Deferred } from '@steppe/runtime';
import { Duty, untilBeatMs } from '@steppe/runtime/internal';
import type { EngineFault } from '@steppe/state';
import { EtcdMembership, type EtcdMemberStatus } from '@steppe/state/internal';
import { errorMessage, isSteppeError, SteppeError } from '@steppe/values';
import { isDeepStrictEqual } from 'node:util';
import { MemberRepair } from '../damage/member-repair.js';
import { SupervisorClient } from '../supervisor/supervisor-client.js';
import { socketName, type EtcdCommand, type EtcdExit, type PeerRequest } from '../supervisor/supervisor-messages.js';
import { VersionGuard, VersionRefused } from '../versions/version-guard.js';
import { ClusterDiscovery, type BootstrapProposal } from './cluster-discovery.js';
import { etcdArguments, serverIdOf } from './etcd-arguments.js';
import { findEtcd } from './etcd-program.js';
import type { MemberReport, Peer } from './bootstrap.js';
import { describeForeign, isForeign, nameOf } from './foreign-servers.js';
import { MemberStateFile, type Cluster, type MemberRecord, type SeenServer } from './member-state-file.js';
import { forceNewCluster } from './force-new-cluster.js';
import { RecoveryRequest } from './recovery-request.js';
import type { LocalMemberDeps, LocalMemberOptions } from './member-options.js';
import { Peers } from './peers.js';
import { DegradedStatus } from './degraded-status.js';

/** Check interval in milliseconds: until the member is healthy, and afterwards. */
const CHECK_MS = { soon: 200, later: 2_000 };
type Program = Pick<EtcdCommand, 'program' | 'version'>;
const NOT_RUNNING = { isWorking: false, logIndex: 0 };

/**
 * This server's etcd member. Joins or bootstraps the region's cluster, keeps the member connected, and rejoins with
 * empty data if the cluster has moved on without it, or its data is corrupt.
 */
export class LocalMember {
  readonly #options: LocalMemberOptions;
  readonly #deps: LocalMemberDeps;
  readonly #supervisor: SupervisorClient;
  readonly #stateFile: MemberStateFile;
  readonly #membership: EtcdMembership;
  readonly #peers: Peers;
  readonly #discovery: ClusterDiscovery;
  readonly #recovery: RecoveryRequest;
  readonly #guard: VersionGuard;
  readonly #repair: MemberRepair;
  readonly #degraded: DegradedStatus;
  readonly #duty: Duty;
  readonly #joined = new Deferred<void>();
  /** Cached, so that a package upgrade on all machines does not restart all members at once. */
  #program: Program | undefined;
  /** Whether `#program` may open the data, or join the cluster if there is no data. */
  #isApproved = false;
  #wasRemoved = false;
  /** Whether the running etcd has ever answered. One that starts without a quorum is silent without hanging. */
  #hasAnswered = false;
  /** The cluster that a server without a member is about to join. */
  #target: Cluster | undefined;
  #status = NOT_RUNNING;
  #others: readonly Peer[] = [];
  #foreignIds: readonly string[] = [];
  #foreignWarning: EngineFault | undefined;

  /** @throws an `Error` if `member.json` is unreadable */
  constructor(options: LocalMemberOptions, deps: LocalMemberDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#duty = new Duty({ task: 'check the etcd member', round: () => this.#attempt() }, deps);
    this.#degraded = new DegradedStatus(deps);
    this.#stateFile = new MemberStateFile(options.folder);
    this.#recovery = new RecoveryRequest(options.folder);
    this.#supervisor = new SupervisorClient(options.folder, options, {
      ...deps,
      onPeerRequest: (question) => this.#answer(question),
      onLine: (line) => this.#repair.crashes.noteLine(line),
      onExit: (exit) => this.#onExit(exit),
      onLaunch: () => this.#noteDown(),
    });
    this.#membership = new EtcdMembership({ addresses: () => this.clientAddresses }, deps);
    this.#repair = new MemberRepair(options.folder, {
      ...deps,
      stateFile: this.#stateFile,
      membership: this.#membership,
      addressOf: (id) => this.addressOf(id),
      halt: () => this.#supervisor.halt(),
    });
    this.#peers = new Peers({ servers: deps.servers, report: (id) => this.report(id) });
    this.#guard = new VersionGuard(options, {
      stateFile: this.#stateFile,
      runningVersion: async (id) => (await this.#fetchStatus(id))?.version,
      logger: deps.logger,
    });
    this.#discovery = new ClusterDiscovery(options, {
      ...deps,
      hasEarlierState: () => deps.earlier.exists(),
      propose: (id, proposal) => this.#supervisor.ask<boolean>(id, 'pledge', proposal),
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

  get seenServers(): readonly SeenServer[] {
    return this.#stateFile.record?.seen ?? [];
  }

  /** Whether this server belongs to a cluster. */
  get isMember(): boolean {
    return this.#stateFile.record?.isEmpty === false;
  }

  /** Why the member is not healthy; `undefined` if it is. */
  get trouble(): EngineFault | undefined {
    const { reason, code, isRefusal } = this.#degraded;
    if (reason === undefined) return this.#foreignWarning ?? this.#repair.warning;
    const needsOperator = isRefusal || code === 'ETCD_DATA_DAMAGED';
    return { message: reason, isWritable: false, needsOperator, ...(code !== undefined && { code }) };
  }

  /** Whether a report is that of a server with another state. */
  isForeign(report: MemberReport | undefined): boolean {
    return isForeign(report, this.#stateFile.record?.cluster);
  }

  /** Client addresses of all members, the local one first. */
  get clientAddresses(): readonly string[] {
    const others = this.#peers.withMember.filter((id) => !this.#foreignIds.includes(id));
    return [this.serverId, ...others].map((id) => this.addressOf(id));
  }

  /** Resolves when the server knows the cluster, and can read its data. */
  get joined(): Promise<void> {
    return this.#joined.promise;
  }

  /** Client address of a server's member. */
  addressOf(serverId: string): string {
    return `unix:${this.#supervisor.pathOf(socketName(serverId, 'client'))}`;
  }

  start(): void {
    // A rolling upgrade must not see a healthy server before its etcd has been checked.
    this.#degraded.begin('the member is starting');
    this.#duty.start();
  }

  /** @param options - `keepsEtcd`: whether etcd keeps running for the next agent */
  async stop(options: { readonly keepsEtcd: boolean }): Promise<void> {
    await this.#end();
    await this.#supervisor.close(options);
  }

  /** Stops the member permanently. Its data is kept in `data.old`. */
  async decommission(): Promise<void> {
    await this.#end();
    this.#status = NOT_RUNNING;
    await this.#supervisor.end();
    this.#stateFile.forget();
  }

  /** Called when the servers have changed. */
  wake(): void {
    this.#duty.wake();
  }

  /** Requests the report of a server, which may be this one. */
  async report(serverId: string): Promise<MemberReport> {
    if (serverId === this.serverId) return this.#ownReport();
    const report = await this.#supervisor.ask<MemberReport>(serverId, 'report');
    this.#repair.noteReport(report);
    return report;
  }

  async #end(): Promise<void> {
    await this.#duty.stop();
    this.#membership.close();
  }

  /** @returns the time until the next check */
  async #attempt(): Promise<number> {
    const before = [this.#status, this.#others];
    try {
      await this.#check();
      // A member that has only just been configured does not run yet.
      if (this.#status.isWorking || this.#deps.isLeaving()) this.#degraded.end();
    } catch (error) {
      this.#degraded.begin(errorMessage(error), {
        isRefusal: error instanceof VersionRefused,
        code: isSteppeError(error) ? error.code : undefined,
      });
    }
    if (!isDeepStrictEqual(before, [this.#status, this.#others])) this.#deps.onChange();
    const { needsOperator = false, message = '' } = this.trouble ?? {};
    if (needsOperator && this.#recovery.accept(this.#deps.clock.now())) this.#recovery.reply({ refusal: message });
    return this.#status.isWorking || needsOperator ? untilBeatMs(this.#deps.clock, CHECK_MS.later) : CHECK_MS.soon;
  }

  /** @throws an `Error` that says what is missing */
  async #check(): Promise<void> {
    // The leader is about to remove this member, and etcd keeps running until then.
    if (this.#deps.isLeaving()) return;
    const program = await this.#findProgram();
    await this.#connectServers();
    if (this.#wasRemoved) await this.#rejoin('its member was removed from the cluster');
    const others = await this.#peers.ask(this.#stateFile.record?.servers ?? {});
    this.#others = others;
    await this.#repair.checkFiles(others);
    const { record } = this.#stateFile;
    if (record !== undefined && !this.#repair.isReplacing) {
      await this.#keepRunning(program, record, others);
      return;
    }
    this.#status = NOT_RUNNING;
    const sources = await this.#repair.requireSources(others);
    if (this.#recovery.accept(this.#deps.clock.now())) {
      this.#recovery.reply({ refusal: 'this server has no region state' });
    }
    if (others.every(({ report }) => report?.cluster === undefined))
      this.#guard.checkBootstrap(program.version, others);
    const initial = await this.#discovery.next(sources);
    if (initial.first.state === 'existing') await this.#repair.makeRoom();
    this.#stateFile.write({ ...initial, version: 1, hasWorked: false, servers: record?.servers ?? {} });
    this.#target = undefined;
    this.#duty.wake();
  }

  /** Searches again after a version was refused, so that installing the right etcd needs no restart. */
  async #findProgram(): Promise<Program> {
    if (this.#program !== undefined && !this.#degraded.isRefusal) return this.#program;
    this.#isApproved = false;
    this.#program = await findEtcd(this.#options.program, this.#options.searchPath);
    return this.#program;
  }

  async #connectServers(): Promise<void> {
    const { serverId, region, host, port } = this.#options;
    const { record } = this.#stateFile;
    const tls = this.#deps.tls();
    if (tls === undefined) {
      throw new Error(
        'replication between servers requires the same server.encrypt on all of them, or tls { rpc = true }',
      );
    }
    const servers = this.#peers.addresses(record?.servers ?? {});
    const cluster = nameOf(this.#target ?? record?.cluster);
    await this.#supervisor.update({ self: serverId, region, host, port, tls, cluster, servers });
    const seen = this.#peers.seen(this.seenServers);
    if (record !== undefined && !isDeepStrictEqual([servers, seen], [record.servers, this.seenServers])) {
      this.#stateFile.update({ servers, seen });
    }
  }

  /** Keeps the member running. @throws an `Error` if it is not healthy */
  async #keepRunning(program: Program, record: MemberRecord, all: readonly Peer[]): Promise<void> {
    const better = all.find(
      ({ report }) => report?.cluster !== undefined && this.#isSupersededBy(report.cluster, record),
    );
    if (better !== undefined) {
      await this.#rejoin(`server ${better.name} has newer data`);
      return;
    }
    this.#noteForeign(all.filter(({ report }) => isForeign(report, record.cluster)));
    const others = all.filter(({ id }) => !this.#foreignIds.includes(id));
    await this.#repair.checkSplit(others);
    await this.#approve(program, others);
    const command = { ...program, args: etcdArguments(this.serverId, record, this.#options) };
    await this.#supervisor.run(command, this.#status).catch((error: unknown) => {
      // The supervisor refuses a binary that was replaced after the check.
      this.#program = undefined;
      throw error;
    });
    const isAnswering = await this.#readStatus();
    if (isAnswering) this.#hasAnswered = true;
    else await this.#repair.checkCrashes(program.version, others);
    if (this.#status.isWorking && (!record.hasWorked || record.isEmpty)) {
      if (record.isEmpty) await this.#deps.earlier.copy();
      this.#stateFile.update({ hasWorked: true, isEmpty: false });
    }
    if (this.#status.isWorking) this.#guard.recordSuccess(program.version);
    if (this.isMember) this.#joined.resolve();
    if (this.#recovery.accept(this.#deps.clock.now())) {
      await this.#recover(
        record,
        command,
        all.filter(({ report }) => (report?.cluster ?? record.cluster).id === record.cluster.id),
      );
      return;
    }
    if (this.#status.isWorking) return this.#forgetRemoved();
    if (others.some(({ report }) => report?.cluster?.isWorking === true))
      throw new SteppeError({ code: 'ETCD_MEMBER_FAILING' }, 'etcd is failing on this server only: see its log');
    const isHanging = !isAnswering && this.#hasAnswered && others.every(({ report }) => report !== undefined);
    const cause = isHanging ? ': etcd runs on this server, but has stopped answering' : '';
    throw new SteppeError({ code: 'NO_QUORUM' }, `the etcd cluster has no quorum${cause}`);
  }

  /**
   * Forgets servers that have been removed. Gossip reports no departure for a server that it has pruned or reaped, so
   * `steppe upgrade` would otherwise count that server for ever.
   */
  async #forgetRemoved(): Promise<void> {
    const remembered = Object.entries(this.#stateFile.record?.servers ?? {});
    const listed = new Set(this.#deps.servers().map(({ id }) => id));
    if (remembered.every(([id]) => listed.has(id))) return;
    const members = await this.#membership.list().catch(() => undefined);
    if (members === undefined) return;
    const kept = remembered.filter(
      ([id]) => listed.has(id) || members.some(({ peerUrls }) => serverIdOf(peerUrls) === id),
    );
    if (kept.length < remembered.length) this.#stateFile.update({ servers: Object.fromEntries(kept) });
  }

  #noteForeign(foreign: readonly Peer[]): void {
    const [first] = foreign;
    const warning = first && describeForeign(first, this.#deps.holdings?.());
    if (warning !== undefined && warning.message !== this.#foreignWarning?.message)
      this.#deps.logger.warn(warning.message);
    this.#foreignWarning = warning;
    this.#foreignIds = foreign.map(({ id }) => id);
  }

  /** Leaves a member running that still uses the previous binary. @throws VersionRefused */
  async #approve({ version }: Program, others: readonly Peer[]): Promise<void> {
    if (this.#isApproved) return;
    try {
      await this.#guard.checkStart(version, others);
      this.#isApproved = true;
    } catch (error) {
      await this.#readStatus();
      throw error;
    }
  }

  /** Whether a peer's cluster supersedes the local one. A cluster with a quorum never discards its writes. */
  #isSupersededBy(theirs: NonNullable<MemberReport['cluster']>, { cluster, hasWorked }: MemberRecord): boolean {
    if (this.#status.isWorking) return false;
    return theirs.id === cluster.id ? theirs.epoch > cluster.epoch : !hasWorked && theirs.isWorking;
  }

  /** Forces a new cluster from the local data, unless a peer has newer data. */
  async #recover(record: MemberRecord, command: EtcdCommand, others: readonly Peer[]): Promise<void> {
    const refusal = await forceNewCluster(others, {
      clock: this.#deps.clock,
      logIndex: this.#status.logIndex,
      isWorking: async () => hasLeader(await this.#fetchStatus(this.serverId)),
      restart: (...more) => this.#supervisor.run({ ...command, args: [...command.args, ...more] }),
    });
    if (refusal === undefined) {
      const cluster = { ...record.cluster, epoch: record.cluster.epoch + 1 };
      this.#stateFile.update({ cluster, servers: {} });
      await this.#supervisor.run(command);
      this.#deps.logger.warn('recovered as a single-server cluster from local data', { epoch: cluster.epoch });
    }
    this.#recovery.reply(refusal === undefined ? {} : { refusal });
  }

  /** Discards the member, and rejoins as a new server. */
  async #rejoin(reason: string): Promise<void> {
    this.#deps.logger.warn('discarding local data and rejoining the cluster', { reason });
    await this.#supervisor.halt();
    this.#stateFile.forget();
    this.#repair.crashes.forget();
    this.#noteForeign([]);
    this.#wasRemoved = false;
    this.#isApproved = false;
    this.#status = NOT_RUNNING;
  }

  /** @returns whether etcd answers */
  async #readStatus(): Promise<boolean> {
    const status = await this.#fetchStatus(this.serverId);
    this.#status = { isWorking: hasLeader(status), logIndex: status?.raftIndex ?? 0 };
    return status !== undefined;
  }

  #fetchStatus(serverId: string): Promise<EtcdMemberStatus | undefined> {
    return this.#membership.status(this.addressOf(serverId)).catch(() => undefined);
  }

  #onExit({ wasRemoved, reason }: EtcdExit): void {
    this.#repair.crashes.noteExit();
    this.#hasAnswered = false;
    this.#wasRemoved = wasRemoved;
    if (!wasRemoved) this.#noteDown();
    if (wasRemoved) this.#duty.wake();
    else if (this.#degraded.isRefusal) {
      this.#deps.logger.error('etcd exited', { reason });
      // The supervisor of an earlier release would restart the refused binary.
      this.#supervisor.halt().catch(() => undefined);
    } else this.#deps.logger.error('etcd exited, restarting it', { reason });
  }

  /** A restarted etcd can leave a check waiting for seconds, so the server must not count as healthy until that ends. */
  #noteDown(): void {
    if (!this.#status.isWorking) return;
    this.#status = { ...this.#status, isWorking: false };
    if (this.#degraded.reason === undefined)
      this.#degraded.begin('etcd has exited on this server, and is being restarted', { code: 'ETCD_MEMBER_FAILING' });
    this.#deps.onChange();
    this.#duty.wake();
  }

  #answer({ name, body }: PeerRequest): unknown {
    const { record, damage } = this.#stateFile;
    if (name === 'pledge')
      return (record ?? damage) === undefined && this.#discovery.acceptProposal(body as BootstrapProposal);
    if (name !== 'report') throw new Error(`unknown peer request "${name}"`);
    return this.#ownReport();
  }

  #ownReport(): MemberReport {
    const { record } = this.#stateFile;
    const leftServers = this.#deps.servers().flatMap(({ id, status }) => (status === 'left' ? id : []));
    const local = { expect: this.#options.expect, etcdVersion: this.#program?.version, leftServers };
    return record === undefined || record.isEmpty || this.#repair.isReplacing
      ? { ...local, isHeldBack: !this.#isApproved }
      : { ...local, cluster: { ...record.cluster, ...this.#status, holdings: this.#deps.holdings?.() } };
  }
}

const hasLeader = (status: EtcdMemberStatus | undefined): boolean => status !== undefined && status.leader !== 0n;
