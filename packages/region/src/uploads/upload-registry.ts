import type { Clock } from '@steppe/runtime';
import { FairSemaphore, verifyDigest } from '@steppe/runtime/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { uploadKey, UPLOADS, type UploadRow } from '@steppe/state/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { readNamespace } from '../jobs/store-job.js';
import type { UploadCollector } from './upload-collector.js';
import type { UploadFiles } from './upload-files.js';
import type { UploadPeer, UploadPeers } from './upload-peers.js';
import type { UploadReplica } from './upload-replica.js';
import { LEASE_MS, versionsWith, type Upload } from './upload-rows.js';

interface UploadLimits {
  readonly maxSizeBytes: number;
  readonly maxTotalSizeBytes: number;
}

interface UploadRegistryDeps {
  readonly state: StateStore;
  readonly files: Pick<UploadFiles, 'write'>;
  readonly replica: Pick<UploadReplica, 'pin' | 'verify' | 'isIntact'>;
  readonly collector: Pick<UploadCollector, 'collectNow'>;
  readonly peers: Pick<UploadPeers, 'listVoters' | 'replicate'>;
  readonly clock: Clock;
}

const MAX_UPLOADS = 50_000;

/** Takes uploads on the leader. One gets its row only when a majority of the servers has its content. */
export class UploadRegistry {
  readonly #limits: UploadLimits;
  readonly #deps: UploadRegistryDeps;
  /** These count towards the total, so that concurrent uploads cannot exceed it. */
  readonly #incoming = new Set<Upload>();
  readonly #repairs = new FairSemaphore([Infinity, 1]);

  constructor(limits: UploadLimits, deps: UploadRegistryDeps) {
    this.#limits = limits;
    this.#deps = deps;
  }

  /**
   * Reads the content even if another namespace has it, because knowing a digest must not give access to it.
   * @throws UPLOAD_INVALID, UPLOAD_TOO_LARGE, UPLOAD_NO_SPACE, UPLOAD_NO_QUORUM, and what a transaction throws
   */
  store(upload: Upload, chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const { replica, files } = this.#deps;
    return this.#reserve(upload, async (isRecorded) => {
      await replica.pin(upload.digest, async () => {
        await (isRecorded ? this.#takeAgain(upload, chunks, signal) : files.write(upload, chunks));
        await this.#commit(upload);
      });
    });
  }

  /**
   * Gives an upload that the region has the same guarantees as a new one.
   * @throws UPLOAD_NOT_FOUND if it must be stored, unless that would be refused; and as {@link store}
   */
  renew(upload: Upload, signal?: AbortSignal): Promise<void> {
    const { replica } = this.#deps;
    return this.#reserve(upload, async () => {
      if (this.#find(upload) === undefined) throw regionError('UPLOAD_NOT_FOUND');
      await replica.pin(upload.digest, async () => {
        await replica
          .verify(upload, signal)
          .catch(() => Promise.reject(signal?.reason ?? regionError('UPLOAD_NOT_FOUND')));
        await this.#commit(upload);
      });
    });
  }

  /** @throws UPLOAD_NOT_FOUND, UPLOAD_IN_USE */
  async delete(upload: Omit<Upload, 'size'>): Promise<void> {
    await this.#deps.state.transact((tx) => {
      const row = tx.get(UPLOADS, uploadKey(upload));
      if (row === undefined) throw regionError('UPLOAD_NOT_FOUND');
      const [job] = versionsWith(tx, row);
      if (job !== undefined) throw regionError('UPLOAD_IN_USE', job.id, job.version);
      tx.delete(UPLOADS, uploadKey(row));
    });
  }

  /** A recorded upload has no room for a second copy, so its content is written only to replace a lost file. */
  async #takeAgain(upload: Upload, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal | undefined): Promise<void> {
    const { replica, files } = this.#deps;
    const repair = async (): Promise<boolean> => {
      if (await replica.isIntact(upload, signal)) return false;
      await files.write(upload, chunks);
      return true;
    };
    if (await this.#repairs.run([uploadKey(upload)], repair, signal)) return;
    for await (const _ of verifyDigest(chunks, upload, (reason) => regionError('UPLOAD_INVALID', reason)));
  }

  async #reserve(upload: Upload, work: (isRecorded: boolean) => Promise<void>): Promise<void> {
    const { namespace, size } = upload;
    const known = this.#find(upload);
    // No limit applies to a recorded upload, so that a restore does not depend on the new server's settings.
    if (known === undefined) {
      requireNamespace(this.#deps.state.snapshot(), namespace);
      if (size > this.#limits.maxSizeBytes) throw regionError('UPLOAD_TOO_LARGE', size, this.#limits.maxSizeBytes);
      if (this.#findShortage(size) !== undefined) await this.#deps.collector.collectNow();
      const shortage = this.#findShortage(size);
      if (shortage !== undefined) throw regionError('UPLOAD_NO_SPACE', shortage);
    } else if (known.size !== size) throw regionError('UPLOAD_INVALID', `this digest has ${known.size} bytes`);
    const reservation = { ...upload };
    if (known === undefined) this.#incoming.add(reservation);
    try {
      await work(known !== undefined);
    } finally {
      this.#incoming.delete(reservation);
    }
  }

  #findShortage(size: number): string | undefined {
    const all = [...this.#deps.state.snapshot().rows(UPLOADS), ...this.#incoming];
    if (all.length >= MAX_UPLOADS) return `the region has ${MAX_UPLOADS} uploads`;
    const used = all.reduce((sum, each) => sum + each.size, 0);
    const limit = this.#limits.maxTotalSizeBytes;
    if (used + size <= limit) return undefined;
    return `it has ${size} bytes, and ${used} of the ${limit} that server.uploads.max_total_size allows are in use. Raise that limit, or purge jobs whose versions hold uploads; /v1/uploads lists them`;
  }

  async #commit(upload: Upload): Promise<void> {
    const { state, clock } = this.#deps;
    await this.#replicate(upload);
    const row = { ...upload, leaseEndMs: Math.floor(clock.now()) + LEASE_MS, unusedSinceMs: 0 };
    await state.transact((tx) => {
      // It may have been deleted during the transfer.
      if (tx.get(UPLOADS, uploadKey(row)) === undefined) requireNamespace(tx, row.namespace);
      tx.put(UPLOADS, row);
    });
  }

  /** Settles as soon as a majority is reached or out of reach. The other copies continue. */
  async #replicate(upload: Upload): Promise<void> {
    const { peers } = this.#deps;
    const voters = await peers.listVoters();
    // This server is part of the majority.
    const needed = Math.ceil(voters.length / 2);
    if (needed === 0) return;
    const failures: string[] = [];
    let copies = 0;
    await new Promise<void>((resolve, reject) => {
      const ask = async (peer: UploadPeer): Promise<void> => {
        try {
          await peers.replicate(peer, upload);
          copies += 1;
          if (copies === needed) resolve();
        } catch (error) {
          failures.push(`${peer.name}: ${errorMessage(error)}`);
          if (voters.length - failures.length < needed) reject(regionError('UPLOAD_NO_QUORUM', failures.join('; ')));
        }
      };
      for (const peer of voters) void ask(peer);
    });
  }

  #find(upload: Upload): UploadRow | undefined {
    return this.#deps.state.snapshot().get(UPLOADS, uploadKey(upload));
  }
}

function requireNamespace(reader: StateReader, name: string): void {
  if (readNamespace(reader, name) === undefined)
    throw regionError('UPLOAD_INVALID', `nonexistent namespace ${goQuote(name)}`);
}
