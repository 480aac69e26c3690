import { Backoff, type Clock, type Logger, type Metrics, type Phase, type Startable } from '@steppe/runtime';
import { abortable, peerTimers, stallCause, untilBeatMs, WakeableSleep } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { EtcdClient } from '../engine/etcd/etcd-client.js';
import { NEWEST_FORMAT } from '../engine/etcd/etcd-format.js';
import type { Fence } from '../engine/etcd/etcd-writer.js';
import type { EtcdKeys, ServerRecord } from '../engine/etcd/etcd-keys.js';
import { COMPARE_CREATE_REVISION, COMPARE_MOD_REVISION, type KeyValue } from '../engine/etcd/wire/etcd-messages.js';
import { STATE_METRICS } from '../metrics.js';
import { stateError } from '../errors.js';
import { ClusterWatch, parseRecord } from './cluster-watch.js';
import type { Leader, Leadership } from './leadership.js';
import { RENEWALS_PER_TTL, ServerLease, type Lease } from './server-lease.js';
import { LeadershipTransfer } from './leadership-transfer.js';

export interface EtcdLeadershipOptions {
  readonly serverId: string;
  /** Known only once the RPC listener has its port. */
  readonly rpcAddress: () => string;
  /**
   * Lease TTL, and thus the longest time until a failed leader is replaced, in whole seconds; at least 1, default 10.
   */
  readonly leaseSeconds?: number;
  /** Returns a promise while this server must stay out of its region, which resolves when it may take part. */
  readonly heldBack?: () => Promise<void> | undefined;
}

export interface EtcdLeadershipDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Whether this server has read the state. Without it, the server does not campaign. */
  readonly isStateRead: () => boolean;
  /** Resolves once this server's state includes everything that earlier leaders wrote. */
  readonly catchUp: () => Promise<void>;
}

/** Backoff after consecutive failures. */
const RETRY = { baseMs: 200, maxMs: 3_000 };
/** How long a transfer waits for the next leader. */
const NEXT_LEADER_MS = 10_000;

/**
 * Leadership of a region whose state is in etcd. Each server has a lease, and the leader is the server whose lease
 * holds the leader key. A leader steps down by its own clock before its lease can have expired, whether or not etcd can
 * be reached.
 */
export class EtcdLeadership implements Leadership, Startable {
  readonly name = 'leadership';
  readonly phase: Phase = 'work';
  readonly #options: EtcdLeadershipOptions;
  readonly #deps: EtcdLeadershipDeps;
  readonly #listeners = new Set<(isLeader: boolean) => void>();
  readonly #stopping = new AbortController();
  #running: Promise<void> | undefined;
  readonly #lease: ServerLease;
  /** Permits writes. Set from the moment leadership is announced until it is lost. */
  #fence: Fence | undefined;
  #known: { readonly record: ServerRecord; readonly createRevision: number; readonly lease: bigint } | undefined;
  readonly #transfer: LeadershipTransfer;
  readonly #cluster: ClusterWatch;
  /** Whether a leadership transfer is in progress, during which this server must not campaign. */
  #isTransferring = false;
  /** Revision of etcd at which `#known` is valid. */
  #knownAt = 0;
  readonly #backoff = new Backoff(RETRY);
  /** Woken when there is work to do. */
  readonly #pause: WakeableSleep;

  constructor(options: EtcdLeadershipOptions, deps: EtcdLeadershipDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
    this.#lease = new ServerLease(options.leaseSeconds ?? 10, {
      ...deps,
      onEnd: () => {
        this.#lose(this.#stopping.signal.aborted ? 'this server is stopping' : 'the lease was not renewed in time');
        this.#setKnown(undefined, this.#knownAt);
      },
      onRenewed: () => void this.#failBack(),
    });
    this.#transfer = new LeadershipTransfer(options.serverId, deps);
    this.#cluster = new ClusterWatch({
      ...deps,
      onLeader: (kv, revision) => this.#setKnown(kv, revision),
      onSuccessor: (kv, revision) => {
        this.#transfer.didChange(kv, revision);
        this.#pause.wake();
      },
      onEnd: () => this.#pause.wake(),
    });
  }

  get isLeader(): boolean {
    return this.fence !== undefined;
  }

  /** Condition that etcd checks for every write of this server; `undefined` while it does not lead. */
  get fence(): Fence | undefined {
    // The timer alone is not enough: after a pause of the process, the lease may have expired before any timer fires.
    return this.#lease.isValid ? this.#fence : undefined;
  }

  get term(): number {
    return this.#known?.createRevision ?? 0;
  }

  leader(): Leader | undefined {
    if (this.#known === undefined || !this.#lease.isValid) return undefined;
    const isOurs = this.#known.record.id === this.#options.serverId;
    return isOurs && !this.isLeader ? undefined : this.#known.record;
  }

  peers(): readonly string[] {
    const { serverId, rpcAddress } = this.#options;
    const others = this.#cluster.servers.filter(({ id }) => id !== serverId);
    return [rpcAddress(), ...others.map((server) => server.rpcAddress)].toSorted();
  }

  onDidChange(listener: (isLeader: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Does not wait for a leader: an agent starts without etcd, and reports that it has no leader. */
  async start(): Promise<void> {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('leadership is stopping'));
    this.#pause.wake();
    // The lease is given up first, because the election may be waiting for etcd.
    await this.#lease.giveUp();
    await this.#running;
    this.#cluster.stop();
    // A lease that was being granted during the stop must be revoked too.
    await this.#lease.giveUp();
    this.#deps.client.close();
  }

  /**
   * Stops writing, then releases the leader key for the other server, and waits until that one leads.
   * @throws STATE_NOT_LEADER
   * @throws STATE_TRANSFER_FAILED if another server leads in the end, or none yet
   */
  async transfer(serverId?: string): Promise<void> {
    const { serverId: ownId } = this.#options;
    if (!this.isLeader) throw notLeader();
    if (serverId === ownId) return;
    const others = this.#cluster.servers.filter(({ id }) => id !== ownId);
    const next = serverId === undefined ? others[0] : others.find(({ id }) => id === serverId);
    if (next === undefined)
      throw transferFailed(
        serverId === undefined ? 'there is no other server' : `server ${serverId} does not share the state`,
      );
    const lease = await this.#transfer.grant();
    const { fence } = this;
    if (fence === undefined) throw notLeader();
    this.#isTransferring = true;
    this.#lose(`transferring leadership to server ${next.id}`);
    try {
      const revision = await this.#transfer.transferTo(next.id, { fence, lease });
      if (revision !== undefined) this.#setKnown(undefined, revision);
    } catch (error) {
      // A late attempt may still delete the key, which must not end a later term of this server.
      await this.#lease.giveUp();
      throw transferFailed(errorMessage(error), error);
    } finally {
      this.#isTransferring = false;
      this.#pause.wake();
    }
    const leader = await this.#waitForNextLeader();
    if (leader?.id === next.id) return;
    const instead = leader === undefined ? 'there is no leader yet' : `server ${leader.id} is the leader`;
    throw transferFailed(`server ${next.id} did not take over; ${instead}`);
  }

  /** Called when a write shows that this server is no longer the leader. */
  handleDeposed(): void {
    this.#lose('another server is the leader');
    // The cached leader is stale.
    this.#cluster.stop();
    this.#pause.wake();
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const { logger } = this.#deps;
    const held = this.#options.heldBack?.();
    if (held !== undefined) await abortable(held, signal).catch(() => undefined);
    while (!signal.aborted) {
      let waitMs = RETRY.baseMs;
      try {
        await this.#runSession();
      } catch (error) {
        this.#lease.stopRenewing();
        if (signal.aborted) return;
        waitMs = this.#backoff.next();
        logger.warn('failed to take part in leader election', { error: errorMessage(error), retry_ms: waitMs });
        if (!this.#lease.isValid) this.#lease.end();
      }
      if (!signal.aborted) await this.#pause.wait(waitMs);
    }
  }

  /** Obtains a lease, registers this server, and keeps campaigning until something fails. */
  async #runSession(): Promise<void> {
    const { clock, isStateRead } = this.#deps;
    if (!this.#lease.isValid) {
      await this.#lease.obtain();
      this.#lease.startRenewing();
    }
    await this.#register();
    await this.#observe();
    // After a failure, renewals resume only here, so that a leader that cannot read loses its lease.
    this.#lease.startRenewing();
    this.#backoff.reset();
    while (!this.#stopping.signal.aborted) {
      const lease = this.#lease.current;
      if (lease === undefined) return;
      if (!this.#cluster.isFollowed) await this.#observe();
      if (this.#lease.current !== lease) return;
      if (!this.#isTransferring) {
        if (this.#known === undefined && isStateRead() && this.#transfer.isOpen) {
          await this.#lease.limit(() => this.#campaign(lease));
        } else if (this.#known?.lease === lease.id && this.#fence === undefined) {
          await this.#lease.limit(() => this.#lead(lease));
        }
      }
      await this.#pause.wait(untilBeatMs(clock, lease.ttlMs / RENEWALS_PER_TTL));
    }
  }

  /** On another server's member, this server's lease depends on that machine too. */
  async #failBack(): Promise<void> {
    const { client, keys } = this.#deps;
    if (!(await client.failBack(keys.leader))) return;
    this.#cluster.stop();
    this.#pause.wake();
  }

  /**
   * Registers this server under its lease. Each write depends on the previous one, so that an attempt that etcd
   * executes late cannot tie the key to a lease that is about to expire.
   */
  async #register(): Promise<void> {
    const { client, keys } = this.#deps;
    const lease = this.#lease.current?.id ?? 0n;
    const key = keys.server(this.#options.serverId);
    for (let { kvs } = await client.range({ key }); kvs[0]?.lease !== lease; ) {
      const { succeeded, responses } = await client.txn({
        compare: [{ target: COMPARE_MOD_REVISION, key, modRevision: kvs[0]?.modRevision ?? 0 }],
        success: [{ put: { key, value: this.#record(), lease } }],
        failure: [{ range: { key } }],
      });
      if (succeeded) return;
      kvs = responses[0]?.range?.kvs ?? [];
    }
  }

  #record(): string {
    const record: ServerRecord = { id: this.#options.serverId, rpcAddress: this.#options.rpcAddress() };
    // A server of 0.6.0 makes no large writes unless all others have registered with this format.
    return JSON.stringify({ ...record, format: NEWEST_FORMAT });
  }

  /** Reads the leader and the other servers, and follows their changes from then on. */
  async #observe(): Promise<void> {
    const { leader, successor, revision } = await this.#cluster.read();
    this.#transfer.didRead(successor, revision);
    // Earlier information may be from before etcd was restored from a backup, which lowers its revisions.
    this.#knownAt = 0;
    this.#setKnown(leader, revision);
    this.#cluster.follow(revision + 1);
  }

  #setKnown(kv: KeyValue | undefined, revision: number): void {
    // The watch may report an event that the campaign's response has already delivered.
    if (revision < this.#knownAt) return;
    this.#knownAt = revision;
    const record = kv === undefined ? undefined : parseRecord(kv.value);
    const before = this.#known;
    this.#known =
      kv === undefined || record === undefined
        ? undefined
        : { record, createRevision: kv.createRevision, lease: kv.lease };
    if (before?.createRevision === this.#known?.createRevision) return;
    if (this.#fence !== undefined && this.#fence.createRevision !== this.#known?.createRevision) {
      this.#lose('another server is the leader');
    } else if (this.#fence === undefined) this.#tell();
    this.#pause.wake();
  }

  /** Creates the leader key if there is none, and leads if it then belongs to this server's lease. */
  async #campaign(lease: Lease): Promise<void> {
    const { client, keys } = this.#deps;
    const { compare, success } = this.#transfer.candidacy;
    const { succeeded, responses, header } = await client.txn({
      compare: [{ target: COMPARE_CREATE_REVISION, key: keys.leader, createRevision: 0 }, ...compare],
      success: [
        { put: { key: keys.leader, value: this.#record(), lease: lease.id } },
        // Read in the same transaction, so that there is no need to wait for the watch.
        { range: { key: keys.leader } },
        ...success,
      ],
      failure: [{ range: { key: keys.leader } }],
    });
    const leader = responses[succeeded ? 1 : 0]?.range?.kvs[0];
    if (this.#lease.current !== lease) return;
    this.#setKnown(leader, header?.revision ?? 0);
    if (leader?.lease === lease.id) await this.#lead(lease);
  }

  async #lead(lease: Lease): Promise<void> {
    const { catchUp, logger, metrics, keys } = this.#deps;
    const elected = this.#known;
    try {
      await catchUp();
    } catch (error) {
      // This server was elected but cannot lead. While it holds the key, no other server can lead either.
      await this.#lease.giveUp();
      throw error;
    }
    // Leadership may have changed meanwhile.
    if (elected === undefined || this.#known?.createRevision !== elected.createRevision) return;
    if (this.#lease.current !== lease || !this.#lease.isValid || this.#stopping.signal.aborted) return;
    this.#fence = { key: keys.leader, createRevision: elected.createRevision };
    metrics.incrCounter(STATE_METRICS.leaderGained);
    logger.info('cluster leadership acquired', { term: this.term });
    this.#tell();
  }

  #lose(reason: string): void {
    if (this.#fence === undefined) return;
    this.#fence = undefined;
    this.#deps.metrics.incrCounter(STATE_METRICS.leaderLost);
    this.#deps.logger[this.#stopping.signal.aborted ? 'info' : 'warn']('cluster leadership lost', {
      reason,
      ...stallCause(),
    });
    this.#tell();
  }

  #tell(): void {
    for (const listener of this.#listeners) listener(this.isLeader);
  }

  /** Resolves as soon as there is a leader, or with `undefined` on timeout. */
  #waitForNextLeader(): Promise<Leader | undefined> {
    return new Promise((resolve) => {
      const finish = (): void => {
        timer.cancel();
        unlisten();
        resolve(this.leader());
      };
      const check = (): void => void (this.leader() === undefined || finish());
      const timer = peerTimers(this.#deps.clock).setTimer(NEXT_LEADER_MS, finish);
      const unlisten = this.onDidChange(check);
      check();
    });
  }
}

const notLeader = () => stateError({ code: 'STATE_NOT_LEADER' }, 'No cluster leader');

const transferFailed = (reason: string, cause?: unknown) =>
  stateError({ code: 'STATE_TRANSFER_FAILED' }, `failed to transfer leadership: ${reason}`, cause);
