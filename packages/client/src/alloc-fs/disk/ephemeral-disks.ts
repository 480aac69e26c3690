import { isUuid } from '@steppe/domain';
import { syncDirectory } from '@steppe/runtime/internal';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Directory, ifPresent, openBelow, using } from '../directory.js';
import { flushTree } from '../flush-tree.js';
import { placementsDirectory, recordsRoot, SHARED_DIR } from '../records.js';
import { removeTree } from '../remove-tree.js';
import { encodeRecord, invalidArchive, RecordReader, RecordType } from './archive-format.js';
import { pack } from './pack.js';
import { SpaceGuard } from './space-guard.js';
import { unpack, type TransferSummary } from './unpack.js';

/** Followed by the id of the allocation on this node whose directories are being moved in. */
const FROM = 'from-';
/** Being written from another node; discarded after an interruption. */
const DOWNLOAD = 'download';
const LINKS = 'links';
/** Complete, and being moved into the allocation's directory. */
const RECEIVED = 'received';
/** Followed by a number, because a restore can make an allocation receive a disk again. */
const INSTALLED = 'installed-';
/** Followed by the id of the allocation on this node that has taken the disk. */
const TAKEN_BY = 'taken-by-';

export interface DownloadOptions {
  readonly tasks: readonly string[];
  /** Called when the sender turns out to have data. */
  readonly onBegin: () => void;
  readonly signal: AbortSignal;
}

/**
 * Moves ephemeral disks between allocations. A disk has one part for the allocation, `alloc/data`, and one for each
 * task, `<task>/local`.
 *
 * The parts are gathered in a staging directory among the agent's records, whose name is the progress: `from-<id>` or
 * `download`, then `received`, then `installed-<n>`. Every step is one rename, so each part is in exactly one place whenever
 * the agent is killed, and whoever needs the disk next completes the remaining steps.
 */
export class EphemeralDisks {
  readonly #parentOf: (allocId: string) => string;
  readonly #removing = new Set<string>();
  readonly #flush: (path: string) => Promise<void>;

  /**
   * @param allocations - the directory that contains all allocations, or the one for each allocation
   * @param flush - writes everything below a directory to its device
   */
  constructor(allocations: string | ((allocId: string) => string), flush: (path: string) => Promise<void> = flushTree) {
    this.#flush = flush;
    this.#parentOf = typeof allocations === 'string' ? () => allocations : allocations;
  }

  /** Whether an allocation has taken over the disk of a predecessor. Completes a move that was interrupted. */
  hasReceived(allocId: string): boolean {
    const isReceived = this.#inStaging(allocId, (staging) => {
      const from = markerIn(staging, FROM);
      if (from !== undefined) this.#gather(from, allocId, staging);
      return staging.lstat(RECEIVED) !== undefined || markerIn(staging, INSTALLED) !== undefined;
    });
    return isReceived === true;
  }

  /** Whether an allocation has a disk on this node. @param wasSetUp - whether its directories have been in use */
  has(allocId: string, wasSetUp: boolean): boolean {
    if (this.#removing.has(allocId)) return false;
    return this.hasReceived(allocId) || (wasSetUp && this.#inRoot(allocId, () => true) === true);
  }

  /** Runs the removal of an allocation, and keeps its partly removed disk from being taken for a complete one. */
  async runRemoval(allocId: string, remove: () => Promise<void>): Promise<void> {
    this.#removing.add(allocId);
    try {
      await remove();
    } finally {
      this.#removing.delete(allocId);
    }
  }

  /** The allocation that has the disk of the given one now: that one itself, unless another has taken it over. */
  holderOf(allocId: string): string {
    const visited = new Set<string>();
    for (let holder = allocId; ; ) {
      visited.add(holder);
      this.hasReceived(holder);
      const next = this.#inStaging(holder, (staging) => markerIn(staging, TAKEN_BY));
      if (next === undefined || visited.has(next)) return holder;
      holder = next;
    }
  }

  /** Takes the disk of an allocation that has ended, and that {@link has} one. */
  takeOver(from: string, to: string): void {
    using(this.#createStaging(to), (staging) => {
      const taker = markerIn(staging, TAKEN_BY);
      if (taker !== undefined) staging.rename(`${TAKEN_BY}${taker}`, staging, `${FROM}${requireUuid(from)}`);
      this.#gather(requireUuid(from), to, staging);
    });
  }

  /** Makes a received disk stay with the allocation through a power cut. Only then may its source be removed. */
  async flushReceipt(allocId: string): Promise<void> {
    const staging = this.#staging(allocId);
    // A successor may take the disk meanwhile, so only the directories above it are certain to exist.
    await Promise.all(['.', '..', '../..'].map((level) => syncDirectory(join(staging, level))));
  }

  /** Lets an allocation whose disk has been taken continue with an empty one. */
  async forgetHolder(allocId: string): Promise<void> {
    await this.#inStaging(allocId, async (staging) => {
      const taker = markerIn(staging, TAKEN_BY);
      if (taker !== undefined) await staging.rmdir(`${TAKEN_BY}${taker}`);
    });
  }

  /**
   * Receives the disk of an allocation on another node.
   * @returns `undefined` if that allocation has none
   * @throws CLIENT_DISK_REJECTED; the error of the stream
   */
  async download(
    allocId: string,
    chunks: AsyncIterator<Uint8Array>,
    { tasks, onBegin, signal }: DownloadOptions,
  ): Promise<TransferSummary | undefined> {
    const records = new RecordReader(chunks);
    const { type } = await records.next();
    if (type === RecordType.absent) return undefined;
    if (type !== RecordType.begin) throw invalidArchive('it has an unknown format');
    signal.throwIfAborted();
    onBegin();
    return using(this.#createStaging(allocId), async (staging) => {
      try {
        await discardDownload(staging);
        const summary = await using(staging.descend([DOWNLOAD], { create: true }), (target) =>
          using(staging.descend([LINKS], { create: true }), (links) =>
            unpack(records, { target, links, roots: [SHARED_DIR, ...tasks], space: SpaceGuard.of(target), signal }),
          ),
        );
        await removeTree(staging, LINKS);
        // Only then does the data survive a power loss.
        await this.#flush(staging.shownPath);
        signal.throwIfAborted();
        staging.rename(DOWNLOAD, staging, RECEIVED);
        await this.flushReceipt(allocId);
        return summary;
      } catch (error) {
        // Skipped on shutdown: the next attempt or the removal of the allocation cleans up.
        if (!signal.aborted) await discardDownload(staging);
        throw error;
      }
    });
  }

  /** Moves a received disk into the new, empty directories of the allocation. Does nothing without one. */
  install(allocId: string, tasks: readonly string[]): void {
    this.#inStaging(allocId, (staging) => {
      if (staging.lstat(RECEIVED) === undefined) return;
      // A disk that comes back after a restore has the artifacts of another allocation.
      for (const task of tasks)
        rmSync(placementsDirectory(join(this.#root(allocId), task)), { recursive: true, force: true });
      using(staging.directory(RECEIVED), (received) => {
        for (const owner of [SHARED_DIR, ...tasks]) {
          if (received.lstat(owner) === undefined) continue;
          using(openBelow(this.#root(allocId), [owner]), (parent) => {
            // An earlier run of the allocation may have left a link there.
            if (parent.lstat(partOf(owner))?.isDirectory() === false) parent.unlinkSync(partOf(owner));
            received.rename(owner, parent, partOf(owner));
          });
        }
      });
      staging.rename(
        RECEIVED,
        staging,
        `${INSTALLED}${namesIn(staging).filter((name) => name.startsWith(INSTALLED)).length}`,
      );
    });
  }

  /**
   * Streams the disk of an allocation that has ended, for {@link download}.
   * @throws if the allocation is removed meanwhile
   */
  async *upload(
    allocId: string,
    { tasks, wasSetUp }: { readonly tasks: readonly string[]; readonly wasSetUp: boolean },
  ): AsyncGenerator<Uint8Array> {
    if (!this.has(allocId, wasSetUp)) {
      yield encodeRecord(RecordType.absent);
      return;
    }
    const roots = new Map<string, Directory>();
    try {
      for (const owner of new Set([SHARED_DIR, ...tasks])) {
        this.#withPart(allocId, owner, (parent, name) => roots.set(owner, parent.directory(name)));
      }
      yield* pack(roots, () => {
        if (!this.has(allocId, wasSetUp)) throw new Error('it was garbage-collected during the transfer');
      });
    } finally {
      for (const root of roots.values()) root.close();
    }
  }

  #gather(from: string, to: string, staging: Directory): void {
    const gathering = `${FROM}${from}`;
    using(staging.descend([gathering], { create: true }), (target) => {
      using(this.#createStaging(from), (source) => source.mkdir(`${TAKEN_BY}${to}`));
      for (const owner of this.#owners(from)) {
        // Once a part has been moved, a directory at its old path is an empty one that a restarted agent has created.
        if (target.lstat(owner) !== undefined) continue;
        this.#withPart(from, owner, (parent, name) => parent.rename(name, target, owner));
      }
    });
    staging.rename(gathering, staging, RECEIVED);
  }

  /** Names of the directories of an allocation that may have a part. */
  #owners(allocId: string): ReadonlySet<string> {
    return new Set([...(this.#inReceived(allocId, namesIn) ?? []), ...(this.#inRoot(allocId, namesIn) ?? [])]);
  }

  /** Runs an action on the location of a part, if it exists. A symlink there does not count as data. */
  #withPart(allocId: string, owner: string, action: (parent: Directory, name: string) => unknown): void {
    const visit = (parent: Directory, name: string): boolean => {
      const exists = parent.lstat(name)?.isDirectory() === true;
      if (exists) action(parent, name);
      return exists;
    };
    if (this.#inReceived(allocId, (received) => visit(received, owner)) === true) return;
    inDirectory(
      () => openBelow(this.#root(allocId), [owner]),
      (parent) => visit(parent, partOf(owner)),
    );
  }

  #inRoot<T>(allocId: string, action: (root: Directory) => T): T | undefined {
    return inDirectory(() => Directory.open(this.#root(allocId)), action);
  }

  #inStaging<T>(allocId: string, action: (staging: Directory) => T): T | undefined {
    return inDirectory(() => Directory.open(this.#staging(allocId)), action);
  }

  #inReceived<T>(allocId: string, action: (received: Directory) => T): T | undefined {
    return inDirectory(() => openBelow(this.#staging(allocId), [RECEIVED]), action);
  }

  #createStaging(allocId: string): Directory {
    return Directory.open(this.#staging(allocId), { createWithMode: 0o700 });
  }

  #root(allocId: string): string {
    return join(this.#parentOf(allocId), requireUuid(allocId));
  }

  /** Next to the task records, under the one name that no task can have. */
  #staging(allocId: string): string {
    return join(recordsRoot(this.#parentOf(allocId)), requireUuid(allocId), SHARED_DIR);
  }
}

const partOf = (owner: string): string => (owner === SHARED_DIR ? 'data' : 'local');

const namesIn = (directory: Directory): readonly string[] => [...directory.names()].map(String);

/** The rest of the name of the marker with this prefix. */
const markerIn = (staging: Directory, prefix: string): string | undefined =>
  namesIn(staging)
    .find((name) => name.startsWith(prefix))
    ?.slice(prefix.length);

function inDirectory<T>(open: () => Directory, action: (directory: Directory) => T): T | undefined {
  const directory = ifPresent(open);
  return directory === undefined ? undefined : using(directory, action);
}

function requireUuid(allocId: string): string {
  if (!isUuid(allocId)) throw new Error(`invalid allocation id: ${JSON.stringify(allocId)}`);
  return allocId;
}

async function discardDownload(staging: Directory): Promise<void> {
  for (const name of [DOWNLOAD, LINKS]) await removeTree(staging, name);
}
