import type { Clock, Logger, Metrics, MetricSource, Phase, Startable } from '@steppe/runtime';
import {
  abortable,
  Duty,
  FairSemaphore,
  peerTimers,
  rateLimitedLogger,
  retry,
  withDeadline,
} from '@steppe/runtime/internal';
import type { Commit, StateStore } from '@steppe/state';
import { UPLOADS } from '@steppe/state/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import { regionError } from '../errors.js';
import { UPLOAD_METRICS } from '../metrics.js';
import type { UploadContent, UploadFiles } from './upload-files.js';
import type { UploadPeers } from './upload-peers.js';
import { isInUse } from './upload-rows.js';

interface UploadReplicaDeps {
  readonly files: UploadFiles;
  readonly peers: Pick<UploadPeers, 'alive' | 'read'>;
  readonly state: Pick<StateStore, 'snapshot' | 'catchUp' | 'onDidCommit'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RECONCILE_INTERVAL_MS = 60_000;
const RETRY_MS = 5_000;
/** Time for one copy, and so also for the leader to record the upload afterwards. */
const COPY_TIMEOUT_MS = 3_600_000;
/** A file whose row was not seen to be deleted may belong to a state that is about to be restored. */
const ORPHAN_TTL_MS = 24 * 3_600_000;
/** A disk can change a file without changing its times. */
const VERIFIED_MS = 600_000;
const MAX_CORRUPT_COPIES = 7;
/** A restore delivers the uploads after the state. They count as lost if none has arrived for this long. */
const DELIVERY_GRACE_MS = 60_000;

const isCorrupt = (error: unknown): boolean => isSteppeError(error, 'UPLOAD_CORRUPT');

/** Keeps this server's files equal to the uploads in the state: copies missing ones from peers, and removes deleted ones. */
export class UploadReplica implements Startable, MetricSource {
  readonly name = 'upload-replica';
  readonly phase: Phase = 'work';
  readonly #deps: UploadReplicaDeps;
  readonly #logger: Logger;
  readonly #duty: Duty;
  readonly #stopping = new AbortController();
  /** One copy or removal at a time for each digest. */
  readonly #locks = new FairSemaphore([Infinity, 1]);
  /** In all, for a namespace, and for a digest. */
  readonly #verifications = new FairSemaphore([3, 2, 1]);
  readonly #verified = new LRUCache<
    string,
    { readonly stamp: string; readonly size: number; readonly untilMs: number }
  >({
    maxSize: 10_000,
    sizeCalculation: () => 1,
  });
  /** When a file is removed unless it has a row, by digest; monotonic milliseconds. */
  readonly #expiries = new Map<string, number>();
  /** Uploads that this server is taking as the leader. */
  readonly #pinned = new Set<{ readonly digest: string }>();
  #unlisten: (() => void) | undefined;
  #missing = 0;
  /** Whether the last round has found all files, and another one will follow by itself. */
  #isSteady = false;
  /** When the state was last replaced, or an upload has last arrived after that; monotonic milliseconds. */
  #deliveredAtMs = Number.NEGATIVE_INFINITY;

  constructor(deps: UploadReplicaDeps) {
    this.#deps = deps;
    this.#logger = rateLimitedLogger(deps.logger, deps.clock);
    this.#duty = new Duty(
      { task: 'reconcile uploads', retry: { baseMs: RETRY_MS, maxMs: RETRY_MS }, round: () => this.#reconcile() },
      deps,
    );
  }

  async start(): Promise<void> {
    await this.#deps.files.open();
    this.#unlisten = this.#deps.state.onDidCommit((commit) => this.#observe(commit));
    this.#duty.start();
  }

  async stop(): Promise<void> {
    this.#unlisten?.();
    this.#stopping.abort(new Error('the agent is stopping'));
    await this.#duty.stop();
    await this.#deps.files.close();
  }

  collect(metrics: Pick<Metrics, 'setGauge'>): void {
    const bytes = this.#deps.state
      .snapshot()
      .rows(UPLOADS)
      .reduce((sum, { size }) => sum + size, 0);
    metrics.setGauge(UPLOAD_METRICS.bytes, bytes);
    metrics.setGauge(UPLOAD_METRICS.missing, this.#missing);
  }

  /** Keeps a file while `work` runs. Afterwards it is removed at once, unless it has a row. */
  async pin<T>(digest: string, work: () => Promise<T>): Promise<T> {
    const pin = { digest };
    const isAwaited = this.#hasRow(digest) && !this.#deps.files.has(digest);
    await this.#locks.run([digest], async () => this.#pinned.add(pin));
    try {
      return await work();
    } finally {
      this.#pinned.delete(pin);
      if (isAwaited) this.#deliveredAtMs = this.#deps.clock.monotonic();
      if (!this.#hasRow(digest)) this.#expiries.set(digest, 0);
      this.#wakeFor(digest);
    }
  }

  /** Copies an upload that the leader is about to record. */
  async replicate(content: UploadContent): Promise<void> {
    const { state, clock } = this.#deps;
    // An earlier deletion of the same digest must not arrive after the copy.
    await state.catchUp();
    this.#expiries.set(content.digest, clock.monotonic() + COPY_TIMEOUT_MS);
    await this.verify(content);
    this.#wakeFor(content.digest);
  }

  /** Copies a file from a peer, unless this server has it. @throws UPLOAD_UNAVAILABLE, and as `UploadFiles.write` */
  fetch(content: UploadContent): Promise<void> {
    const { files, clock } = this.#deps;
    return this.#locks.run([content.digest], async () => {
      if (files.has(content.digest)) return;
      const deadline = { clock: peerTimers(clock), timeoutMs: COPY_TIMEOUT_MS, signals: [this.#stopping.signal] };
      // A peer removes the copy that it finds corrupt, so the next attempt gets another.
      const attempts = {
        clock,
        backoff: { baseMs: 10, maxMs: 10 },
        maxAttempts: MAX_CORRUPT_COPIES,
        isRetryable: isCorrupt,
      };
      await withDeadline(deadline, (signal) =>
        retry({ ...attempts, signal }, () => files.write(content, this.#readFromPeers(content, signal))),
      );
    });
  }

  /** Like {@link fetch}, but also checks this server's copy, and replaces a corrupt one. */
  async verify(content: UploadContent, signal?: AbortSignal): Promise<void> {
    // A copy goes on without its caller, because this server needs the file anyway.
    if (!(await this.isIntact(content, signal))) await abortable(this.fetch(content), signal);
  }

  /** Reads this server's copy, unless that has been done recently and the file is unchanged. */
  async isIntact(content: UploadContent & { readonly namespace?: string }, signal?: AbortSignal): Promise<boolean> {
    const { files, clock } = this.#deps;
    const { digest, size, namespace = '' } = content;
    const isKnown = (): boolean => {
      const known = this.#verified.get(digest);
      return known?.size === size && known.stamp === files.readStamp(digest) && clock.monotonic() < known.untilMs;
    };
    const read = async (): Promise<boolean> => {
      if (isKnown()) return true;
      const stamp = files.readStamp(digest);
      try {
        for await (const _ of this.readOwn(content)) signal?.throwIfAborted();
      } catch (error) {
        if (isCorrupt(error) || isSteppeError(error, 'UPLOAD_NOT_FOUND')) return false;
        throw error;
      }
      if (stamp !== undefined) this.#verified.set(digest, { stamp, size, untilMs: clock.monotonic() + VERIFIED_MS });
      return true;
    };
    return isKnown() || this.#verifications.run([namespace, digest], read, signal);
  }

  /** Streams this server's copy, or else that of a peer. @throws UPLOAD_UNAVAILABLE, UPLOAD_CORRUPT */
  read(content: UploadContent, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    return this.#deps.files.has(content.digest) ? this.readOwn(content) : this.#readFromPeers(content, signal);
  }

  /** @throws UPLOAD_NOT_FOUND, UPLOAD_CORRUPT */
  async *readOwn(content: UploadContent): AsyncGenerator<Uint8Array> {
    const { files } = this.#deps;
    if (!files.has(content.digest)) throw regionError('UPLOAD_NOT_FOUND');
    try {
      yield* files.read(content);
    } catch (error) {
      this.#logger.error('failed to read an upload', { digest: content.digest, error: errorMessage(error) });
      this.#duty.wake();
      throw error;
    }
  }

  /** The digests that the state has, and this server's disk lacks. */
  async listMissing(): Promise<readonly string[]> {
    const { state, files } = this.#deps;
    await state.catchUp();
    const rows = state.snapshot().rows(UPLOADS);
    const present = await files.listDigests();
    return rows.map(({ digest }) => digest).filter((digest) => !present.has(digest));
  }

  async *#readFromPeers(content: UploadContent, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { peers, logger } = this.#deps;
    for (const peer of peers.alive()) {
      let hasBegun = false;
      try {
        for await (const chunk of peers.read(peer, content, signal)) {
          hasBegun = true;
          yield chunk;
        }
        return;
      } catch (error) {
        if (hasBegun || signal.aborted) throw error;
        logger.debug('a server did not send an upload', { server: peer.name, error: errorMessage(error) });
      }
    }
    throw regionError('UPLOAD_UNAVAILABLE');
  }

  #observe(commit: Commit | undefined): void {
    if (commit === undefined) {
      this.#deliveredAtMs = this.#deps.clock.monotonic();
      this.#duty.wake();
    }
    for (const { table, op, key } of commit?.mutations ?? []) {
      if (table !== UPLOADS.name) continue;
      const digest = key.slice(key.indexOf('/') + 1);
      if (op === 'delete' && !this.#hasRow(digest)) this.#expiries.set(digest, 0);
      else this.#expiries.delete(digest);
      this.#wakeFor(digest);
    }
  }

  /** A round reads all files and rows, so a file that is here and stays here does not start one. */
  #wakeFor(digest: string): void {
    if (!this.#isSteady || this.#expiries.get(digest) === 0 || !this.#deps.files.has(digest)) this.#duty.wake();
  }

  /** @returns the time until the next round */
  async #reconcile(): Promise<number> {
    const { files, state, logger } = this.#deps;
    const present = await files.listDigests();
    // First, because the copies may need the space.
    await this.#removeExpired(present);
    const rows = state.snapshot().rows(UPLOADS);
    const missing = rows.filter(({ digest }) => !present.has(digest));
    let [isNeeded, isExpected] = [false, false];
    this.#missing = missing.length;
    const hasWork = rows.length + present.size + this.#expiries.size > 0;
    this.#isSteady = hasWork && missing.length === 0;
    for (const row of missing) {
      try {
        await this.fetch(row);
        this.#missing -= 1;
        this.#noteDelivery();
      } catch (error) {
        if (this.#stopping.signal.aborted) return 0;
        // Backups leave out unused uploads, so a restored region lacks them until they are collected.
        if (isSteppeError(error, 'UPLOAD_UNAVAILABLE') && !isInUse(state.snapshot(), row)) {
          this.#missing -= 1;
          continue;
        }
        if (isSteppeError(error, 'UPLOAD_UNAVAILABLE') && this.#isDelivering()) {
          isExpected = true;
          continue;
        }
        isNeeded = true;
        const { namespace, digest } = row;
        this.#logger.warn('failed to copy an upload', { namespace, digest, error: errorMessage(error) });
      }
    }
    logger.faults?.set(
      this,
      isNeeded ? 'uploads are missing on this server; if no other has them, submit their jobs again' : undefined,
    );
    if (isNeeded || isExpected) return RETRY_MS;
    return hasWork ? RECONCILE_INTERVAL_MS : Infinity;
  }

  async #removeExpired(present: ReadonlySet<string>): Promise<void> {
    const { files, state, clock } = this.#deps;
    for (const digest of present) {
      if (!this.#expiries.has(digest) && !this.#hasRow(digest))
        this.#expiries.set(digest, clock.monotonic() + ORPHAN_TTL_MS);
    }
    const isExpired = (digest: string): boolean => (this.#expiries.get(digest) ?? Infinity) <= clock.monotonic();
    const expired = [...this.#expiries.keys()].filter(isExpired);
    // A server that is cut off, or whose write had an unknown outcome, may not know the row yet.
    if (expired.length > 0) await abortable(state.catchUp(), this.#stopping.signal);
    for (const digest of expired) {
      await this.#locks.run([digest], async () => {
        if (!isExpired(digest) || [...this.#pinned].some((pin) => pin.digest === digest)) return;
        this.#expiries.delete(digest);
        if (!this.#hasRow(digest)) await files.remove(digest);
      });
    }
  }

  #isDelivering(): boolean {
    // A large upload may take longer than that, and is pinned meanwhile.
    const isArriving = [...this.#pinned].some(({ digest }) => this.#hasRow(digest) && !this.#deps.files.has(digest));
    return isArriving || this.#deps.clock.monotonic() - this.#deliveredAtMs < DELIVERY_GRACE_MS;
  }

  #noteDelivery(): void {
    if (this.#isDelivering()) this.#deliveredAtMs = this.#deps.clock.monotonic();
  }

  #hasRow(digest: string): boolean {
    const snapshot = this.#deps.state.snapshot();
    const [row] = snapshot.find(UPLOADS, 'digest', digest);
    return row !== undefined || [...snapshot.unreadable(UPLOADS).keys()].some((key) => key.endsWith(digest));
  }
}
