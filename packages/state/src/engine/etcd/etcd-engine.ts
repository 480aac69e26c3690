import { Backoff, sleep, type Clock, type Logger, type Metrics, type Random } from '@steppe/runtime';
import { Duty, untilBeatMs } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { FIRST_INDEX, mutationBytes, type Commit, type Mutation, type StateImage } from '../../change/commit.js';
import { stateError } from '../../errors.js';
import { STATE_METRICS } from '../../metrics.js';
import { LogTail, logTailLimits } from '../log-tail.js';
import type { EngineSink, EngineFault, StateEngine } from '../state-engine.js';
import { RevisionWaiter } from './revision-waiter.js';
import { EtcdBlobs, type BlobChanges } from './etcd-blobs.js';
import type { CallOptions, EtcdClient } from './etcd-client.js';
import { EtcdFollower } from './etcd-follower.js';
import { formatChange, NEWEST_FORMAT, requireFormat } from './etcd-format.js';
import { EtcdHousekeeping, type EtcdSpaceOptions } from './etcd-housekeeping.js';
import type { EtcdKeys } from './etcd-keys.js';
import { isOtherHistory, readState } from './etcd-reader.js';
import { batches, ETCD_LIMITS } from './etcd-requests.js';
import { EMPTY_POSITION, settledTables, toPosition, type Position } from './etcd-rows.js';
import { planCommit, planReplacement, type WritePlan } from './etcd-write-plan.js';
import { EtcdWriter, type EtcdWriterDeps } from './etcd-writer.js';
import { CompactionGuard } from './compaction-guard.js';
import type { ResponseHeader } from './wire/etcd-messages.js';

export interface EtcdEngineDeps extends EtcdWriterDeps {
  readonly client: EtcdClient;
  readonly keys: EtcdKeys;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Whether this server knows of a leader. */
  readonly hasLeader: () => boolean;
  readonly space?: EtcdSpaceOptions;
  /** Minimum number of commits that the log retains; values below the default of 1024 are ignored. */
  readonly logCommits?: number | undefined;
}

/**
 * How long startup waits for etcd before it continues without it, in milliseconds. Also the timeout of each later
 * attempt.
 */
const OPEN_TIMEOUT_MS = 2_000;
/** Delays between attempts to read the whole state. */
const READ_RETRY = { baseMs: 500, maxMs: 5_000 };
/** Interval of the check for commits that this server has missed, in milliseconds. */
const POLL_MS = 1_000;
/** The same for a leader with the only member. It misses no commit, and only keeps its watch ahead of compaction. */
const LONE_POLL_MS = 10_000;
/** Maximum number of retries of a replacement after a write conflict. */
const MAX_CONFLICTS = 3;

/**
 * State in etcd, shared by the servers of a region. The leader writes, and all servers watch. Each write is conditional
 * on the leader key and on the previous commit being the newest. Indexes are etcd revisions.
 */
export class EtcdEngine implements StateEngine {
  readonly kind = 'etcd';
  readonly limits = ETCD_LIMITS;
  readonly #deps: EtcdEngineDeps;
  readonly #writer: EtcdWriter;
  readonly #follower: EtcdFollower;
  readonly #housekeeping: EtcdHousekeeping;
  readonly #compactionGuard: CompactionGuard;
  readonly #tail: LogTail;
  readonly #revisionWaiter: RevisionWaiter;
  readonly #closing = new AbortController();
  #sink: EngineSink | undefined;
  #head = EMPTY_POSITION;
  /** Always changes together with `#head`. */
  #blobs: EtcdBlobs;
  /** Header of etcd's latest reply to a request for the newest commit. */
  #header: ResponseHeader = { clusterId: 0n, revision: 0 };
  /** The write in progress, by the id of its head. */
  #appending: { readonly id: string; readonly mutations: readonly Mutation[] } | undefined;
  #isLoaded = false;
  /** Whether the whole state is being read again. */
  #isReading = false;
  /** When this server last knew that it had all of the leader's writes, in monotonic milliseconds. */
  #contactAt: number;
  #polledAt = Number.NEGATIVE_INFINITY;
  #stopPolling: () => void = () => undefined;

  constructor(deps: EtcdEngineDeps) {
    this.#deps = deps;
    this.#tail = new LogTail(FIRST_INDEX, logTailLimits(deps.logCommits));
    this.#contactAt = deps.clock.monotonic();
    this.#blobs = new EtcdBlobs(deps.keys);
    this.#writer = new EtcdWriter(deps);
    this.#revisionWaiter = new RevisionWaiter(deps);
    this.#compactionGuard = new CompactionGuard(deps);
    this.#housekeeping = new EtcdHousekeeping(deps.space ?? {}, {
      ...deps,
      isLeader: () => this.isWritable,
      deleteOrphans: () => this.#writer.deleteOrphans(this.#head),
    });
    this.#follower = new EtcdFollower({
      ...deps,
      position: () => this.#head,
      blobs: () => this.#blobs,
      ownMutations: ({ id }) => (id === this.#appending?.id ? this.#appending.mutations : undefined),
      onCommit: (commit, head, blobs) => this.#apply(commit, head, blobs),
      onProgress: () => this.#revisionWaiter.didProgress(),
      onGap: (reason) => this.#resync(reason),
    });
  }

  /** Time since this server was last known to be up to date while there was a leader. */
  get ageMs(): number {
    return Math.max(0, this.#deps.clock.monotonic() - this.#contactAt);
  }

  get isWritable(): boolean {
    return this.#sink !== undefined && this.#isLoaded && this.#deps.fence() !== undefined;
  }

  get trouble(): EngineFault | undefined {
    return this.#housekeeping.trouble;
  }

  get shortage(): StateEngine['shortage'] {
    return this.#housekeeping.shortage;
  }

  /** etcd's revision at the last linearizable read. */
  get clusterRevision(): number {
    return this.#header.revision;
  }

  /** Whether the state has been read; false from the start until the first contact with etcd. */
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /** Resolves without the state if etcd cannot be reached. The sink then receives the state as soon as it is available. */
  async open(sink: EngineSink): Promise<void> {
    this.#sink = sink;
    this.#isReading = true;
    const round = (): Promise<number> => this.#poll().then(() => untilBeatMs(this.#deps.clock, POLL_MS));
    const polling = new Duty({ task: 'check for missed commits', delayMs: POLL_MS, round }, this.#deps);
    polling.start();
    this.#stopPolling = () => void polling.stop();
    this.#housekeeping.start();
    try {
      await this.#read({ timeoutMs: OPEN_TIMEOUT_MS });
      this.#isReading = false;
    } catch (error) {
      // Other errors are permanent.
      if (!isSteppeError(error, 'STATE_ENGINE_UNAVAILABLE')) throw error;
      void this.#readUntilDone(error);
    }
  }

  async append(mutations: readonly Mutation[]): Promise<number> {
    this.#assertOpen();
    const { keys, random } = this.#deps;
    const old = this.#head;
    const plan = planCommit(mutations, keys.rows(old.generation), { blobs: this.#blobs, random });
    const isOversized = plan.oversizedBytes !== undefined;
    if (isOversized) await this.#stage(old, plan);
    const touched = Object.fromEntries(mutations.map(({ table }) => [table, 0]));
    const format = isOversized ? NEWEST_FORMAT : old.format;
    const id = random.uuid();
    this.#appending = { id, mutations };
    try {
      const head = await this.#commit(old, { id, format, tables: { ...old.tables, ...touched } }, plan);
      const index = head.revision + head.offset;
      this.#apply({ index, mutations }, head, plan);
      this.#housekeeping.didWrite(mutations.reduce((sum, each) => sum + mutationBytes(each), 0));
      return index;
    } finally {
      this.#appending = undefined;
    }
  }

  /** @returns revision of the last write */
  async #stage(old: Position, { staged }: Pick<WritePlan, 'staged'>): Promise<number> {
    let { revision } = old;
    for (const batch of batches(staged)) revision = await this.#writer.stage(old.revision, batch);
    return revision;
  }

  async #commit(
    old: Position,
    next: Partial<Position> & Pick<Position, 'id'>,
    { changes, deleted }: Omit<WritePlan, 'rows'>,
  ): Promise<Position> {
    const { keys } = this.#deps;
    const head = { ...old, ...next };
    const all = head.format === old.format ? changes : [...changes, formatChange(keys, head.format)];
    const revision = await this.#writer.commit(old.revision, head, all);
    // The watch may deliver the commit first, and it has no event for a blob whose chunks were never written.
    this.#blobs.didDelete(deleted);
    return { ...head, revision };
  }

  /**
   * Commits more data than fits into one etcd transaction: the rows are written to a new generation, which is invisible
   * until the head points to it.
   */
  async replace(image: StateImage): Promise<number> {
    for (let conflicts = 1; ; conflicts += 1) {
      this.#assertOpen();
      this.#housekeeping.requireRoomFor(image);
      try {
        return await this.#replace(image);
      } catch (error) {
        if (!isSteppeError(error, 'STATE_CONFLICT') || conflicts === MAX_CONFLICTS) throw error;
        await this.catchUp();
      }
    }
  }

  async #replace(image: StateImage): Promise<number> {
    const { keys, random, logger } = this.#deps;
    const old = this.#head;
    const generation = 1 + Math.floor(random.next() * 2 ** 48);
    const plan = planReplacement(image, keys.rows(generation), { blobs: this.#blobs, random });
    const revision = await this.#stage(old, plan);
    const offset = Math.max(old.offset, image.index - revision);
    const tables = Object.fromEntries([...image.tables.keys()].map((name) => [name, 0]));
    const format = plan.oversizedBytes === undefined ? 1 : NEWEST_FORMAT;
    const head = await this.#commit(old, { id: random.uuid(), format, generation, offset, tables }, plan);
    this.#resync();
    await this.#revisionWaiter.until(() => this.#has(head.revision));
    // The next replacement can delete them as well.
    await this.#writer
      .deleteOrphans(head)
      .catch((error: unknown) => logger.warn('failed to delete replaced state', { error: errorMessage(error) }));
    return head.revision + head.offset;
  }

  async catchUp(): Promise<void> {
    this.#assertOpen();
    const target = await this.#fetchNewestRevision();
    await this.#revisionWaiter.until(() => this.#has(target));
  }

  tail(index: number): readonly Commit[] | undefined {
    return this.#tail.after(index);
  }

  async close(): Promise<void> {
    this.#sink = undefined;
    this.#closing.abort(new Error('the state is closed'));
    this.#stopPolling();
    this.#housekeeping.stop();
    this.#follower.stop();
    this.#revisionWaiter.close();
    this.#deps.client.close();
  }

  #assertOpen(): void {
    if (this.#sink === undefined) throw stateError({ code: 'STATE_CLOSED' }, 'the state is not open');
  }

  #has(revision: number): boolean {
    return this.#isLoaded && this.#head.revision >= revision;
  }

  /** A linearizable read, so that no acknowledged write is missed. @returns revision of the newest commit */
  async #fetchNewestRevision(): Promise<number> {
    const { client, keys } = this.#deps;
    const [before, header, wasLoaded] = [this.#head, this.#header, this.#isLoaded];
    const { kvs, header: now } = await client.range({ key: keys.head });
    const newest = toPosition(kvs[0]);
    const isOurs = newest.revision > before.revision || newest.id === before.id;
    const seen = { ...header, revision: Math.max(header.revision, before.revision) };
    if (wasLoaded && this.#isLoaded && (!isOurs || isOtherHistory(seen, now))) {
      // The state known so far is no longer valid.
      this.#isLoaded = false;
      this.#resync('etcd was restored from a backup or recreated');
    } else if (now !== undefined && now.revision > this.#header.revision) this.#header = now;
    // The watch would first have to deliver every row of the replacement.
    if (newest.revision > this.#head.revision && newest.generation !== this.#head.generation)
      this.#resync('the state was replaced');
    return newest.revision;
  }

  /** Checks for missed commits. Never rejects. */
  async #poll(): Promise<void> {
    if (!this.#isLoaded) return;
    const { client, clock, hasLeader, logger } = this.#deps;
    const askedAt = clock.monotonic();
    if (this.isWritable && client.isAlone && askedAt - this.#polledAt < LONE_POLL_MS) {
      this.#contactAt = askedAt;
      return;
    }
    try {
      const target = await this.#fetchNewestRevision();
      const { revision } = this.#header;
      const missing = this.#head.revision + 1;
      if (!this.#has(target)) {
        await this.#compactionGuard.holdDuring(missing, () => this.#revisionWaiter.until(() => this.#has(target)));
      }
      this.#follower.didReach(revision);
      this.#polledAt = askedAt;
      if (hasLeader()) this.#contactAt = askedAt;
      void this.#failBack();
    } catch (error) {
      if (this.#sink !== undefined)
        logger.debug('failed to check whether state is up to date', { error: errorMessage(error) });
    }
  }

  async #failBack(): Promise<void> {
    const { client, keys } = this.#deps;
    if ((await client.failBack(keys.head)) && this.#sink !== undefined && !this.#isReading) this.#follower.restart();
  }

  /** Reads the whole state, and follows changes from there. */
  async #read(options?: CallOptions): Promise<void> {
    await requireFormat(this.#deps, options);
    const { client, keys } = this.#deps;
    const before = this.#head;
    const reader = {
      client,
      keys,
      hold: this.#compactionGuard,
      onProgress: () => this.#revisionWaiter.didProgress(),
      prepare: (image: StateImage) => this.#revisionWaiter.during(async () => this.#sink?.prepare?.(image)),
    };
    const { header, position, image, blobs } = await readState(reader, options);
    if (this.#sink === undefined) return;
    // This server has committed during the read, which proves that it lacks nothing. The image would undo that commit.
    if (this.#isLoaded && this.#head !== before && this.#head.revision > position.revision) {
      this.#follower.follow(this.#head.revision + 1);
      return;
    }
    this.#head = { ...position, tables: settledTables(position) };
    this.#blobs = blobs;
    this.#header = header;
    this.#tail.reset(image.index);
    this.#sink.reset(image);
    this.#isLoaded = true;
    this.#follower.follow(header.revision + 1);
    this.#revisionWaiter.didArrive();
  }

  /** Retries with backoff until the state has been read, and logs each failure. Never rejects. */
  async #readUntilDone(failure?: unknown): Promise<void> {
    const { clock, logger } = this.#deps;
    const { signal } = this.#closing;
    const backoff = new Backoff(READ_RETRY);
    let error = failure;
    while (!signal.aborted) {
      if (error !== undefined) {
        const waitMs = backoff.next();
        logger.warn('failed to read state from etcd, retrying', { error: errorMessage(error), retry_ms: waitMs });
        await sleep(clock, waitMs, { signal }).catch(() => undefined);
      }
      try {
        if (!signal.aborted) await this.#read({ timeoutMs: OPEN_TIMEOUT_MS });
        break;
      } catch (thrown) {
        error = thrown;
      }
    }
    this.#isReading = false;
  }

  /** @param reason - why a resync is needed; absent if this server replaced the state itself */
  #resync(reason?: string): void {
    if (this.#isReading || this.#sink === undefined) return;
    this.#isReading = true;
    this.#follower.stop();
    if (reason !== undefined) {
      this.#deps.logger.info('resyncing state from etcd', { reason });
      this.#deps.metrics.incrCounter(STATE_METRICS.etcdResyncs);
    }
    void this.#readUntilDone();
  }

  #apply(commit: Commit, head: Position, blobs: BlobChanges): void {
    // The leader receives its own commits twice: in the reply to its write, and from the watch.
    if (this.#sink === undefined || head.revision <= this.#head.revision) return;
    this.#head = { ...head, tables: settledTables(head) };
    this.#blobs.didCommit(blobs);
    this.#tail.add(commit);
    this.#sink.commit(commit);
    this.#revisionWaiter.didArrive();
  }
}
