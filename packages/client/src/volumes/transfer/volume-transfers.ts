import type { HostVolume } from '@steppe/domain';
import { REPORT_BYTES, volumeName, type ArchiveReport } from '@steppe/domain/internal';
import { requireMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { join } from 'node:path';
import { Directory, ifPresent, openBelow, using } from '../../alloc-fs/directory.js';
import { SHARED_DIR } from '../../alloc-fs/records.js';
import type { AllocRunner } from '../../alloc/alloc-runner.js';
import { clientError } from '../../errors.js';
import type { NodeStorage } from '../../runtime/node-storage.js';
import type { OfferedVolumes } from '../offered-volumes.js';
import type { VolumeHolds } from './volume-holds.js';
import { hasData, hasDump, replaceFiles, revertDump, settleVolume } from './volume-stage.js';

/** The directory beside the volumes for temporary copies of databases. */
const SCRATCH = '.copies';
const MAX_READERS = 4;
const MAX_TEXT_LENGTH = 600;

export interface VolumeTransfersDeps {
  readonly volumes: Pick<OfferedVolumes, 'all' | 'isMissing'>;
  readonly holds: VolumeHolds;
  readonly storage: Pick<NodeStorage, 'volumesRoot' | 'directories'>;
  readonly runners: () => readonly Pick<AllocRunner, 'id' | 'assigned' | 'group' | 'isTerminal'>[];
}

export interface LocalVolume extends HostVolume {
  /** Whether the node has created the directory, which then holds nothing but the data of the volume's namespace. */
  readonly isPrivate: boolean;
}

export interface VolumeStatus {
  readonly isDirectory: boolean;
  readonly isEmpty: boolean;
  readonly isHeld: boolean;
  /** Whether it has a restored dump that its job has not loaded yet. */
  readonly hasDump: boolean;
  /** The IDs of the allocations that may be using the volume. */
  readonly users: readonly string[];
}

export interface ReadOptions {
  /** The directory in an allocation's shared directory whose files are sent in place of those of the volume. */
  readonly copies?: { readonly allocId: string; readonly path: string } | undefined;
  /** Reads a held volume that no task uses, and leaves out the content of files that are older than this time. */
  readonly sinceMs?: number | undefined;
}

/** Reads and replaces the files of this node's host volumes. Its methods throw CLIENT_VOLUME_REFUSED. */
export class VolumeTransfers {
  readonly #deps: VolumeTransfersDeps;
  /** The readers of each path. A replacement of the files interrupts them. */
  readonly #readers = new Set<{ readonly path: string; isInterrupted: boolean }>();

  constructor(deps: VolumeTransfersDeps) {
    this.#deps = deps;
  }

  find(name: string): LocalVolume | undefined {
    const { volumes, storage } = this.#deps;
    const { all } = volumes;
    const volume = Object.hasOwn(all, name) ? all[name] : undefined;
    const id = volume?.created?.id;
    return volume && { ...volume, isPrivate: id !== undefined && volume.path === join(storage.volumesRoot, id) };
  }

  async status({ path }: LocalVolume): Promise<VolumeStatus> {
    await this.#requirePresent(path);
    const isHeld = await this.#deps.holds.load(path);
    const directory = ifPresent(() => Directory.open(path));
    const content = directory && using(directory, (top) => ({ isEmpty: !hasData(top), hasDump: hasDump(top) }));
    return {
      isDirectory: directory !== undefined,
      ...(content ?? { isEmpty: false, hasDump: false }),
      isHeld,
      users: this.#usersOf(path),
    };
  }

  async hold({ path, readOnly }: LocalVolume): Promise<void> {
    if (readOnly) throw refused('the volume is read-only');
    await this.#requirePresent(path);
    await withCause(this.#deps.holds.hold(path));
  }

  release({ path }: LocalVolume): Promise<void> {
    return withCause(this.#deps.holds.release(path));
  }

  /** Returns a tar archive, followed by an {@link ArchiveReport}. */
  async read(volume: LocalVolume, options: ReadOptions): Promise<AsyncIterable<Uint8Array>> {
    const { path, created } = volume;
    const { holds, runners } = this.#deps;
    const { copies, sinceMs } = options;
    await this.#requirePresent(path);
    if (sinceMs !== undefined) await holds.inTurn(path, () => this.#requireAtRest(path));
    else if (await holds.load(path)) throw refused('a restore or a move of the volume is unfinished');
    if ([...this.#readers].filter((reader) => reader.path === path).length >= MAX_READERS)
      throw refused(`the volume is already being read ${MAX_READERS} times`);
    const source = runners().find(({ id }) => id === copies?.allocId)?.assigned.allocation;
    if (copies !== undefined && (source === undefined || source.namespace !== created?.namespace))
      throw refused('the allocation with the copies is not on the node of the volume');
    return this.#send(path, options);
  }

  /** Replaces the files of a held volume that no task uses. */
  write(
    { path }: LocalVolume,
    tar: AsyncIterable<Uint8Array>,
    { takesOwner, signal }: { readonly takesOwner: boolean; readonly signal: AbortSignal },
  ): Promise<void> {
    async function* buffers(): AsyncGenerator<Buffer> {
      for await (const { buffer, byteOffset, byteLength } of tar) yield Buffer.from(buffer, byteOffset, byteLength);
    }
    const replace = async (): Promise<void> => {
      const { unpackVolume } = await import('./unpack-volume.js');
      await this.#requireAtRest(path);
      for (const reader of this.#readers) reader.isInterrupted ||= reader.path === path;
      await replaceFiles(path, (incoming, volume) => unpackVolume(buffers(), incoming, { volume, takesOwner }));
    };
    return withCause(this.#deps.holds.inTurn(path, replace, signal));
  }

  /** Undoes the restore of a dump in a held volume that no task uses. */
  revert({ path }: LocalVolume): Promise<void> {
    return withCause(this.#deps.holds.inTurn(path, () => this.#requireAtRest(path).then(() => revertDump(path))));
  }

  async *#send(path: string, { copies, sinceMs }: ReadOptions): AsyncGenerator<Uint8Array> {
    const { storage } = this.#deps;
    const reader = { path, isInterrupted: false };
    const opened: Directory[] = [];
    let report: ArchiveReport = { StartedMs: 0, Torn: '', Error: '' };
    try {
      this.#readers.add(reader);
      const { VolumePacker } = await import('./pack-volume.js');
      const root = Directory.open(path);
      opened.push(root);
      const names = [SHARED_DIR, ...(copies?.path.split('/') ?? [])];
      if (copies !== undefined) opened.push(openBelow(storage.directories.root(copies.allocId), names));
      const scratch = join(storage.volumesRoot, SCRATCH);
      const packer = new VolumePacker(root, { copies: opened[1], sinceMs, scratch });
      yield* packer.pack();
      if (reader.isInterrupted) throw new Error('the volume was restored while it was read');
      report = { ...report, StartedMs: packer.startedMs, Torn: packer.torn?.slice(0, MAX_TEXT_LENGTH) ?? '' };
    } catch (error) {
      report = { ...report, Error: errorMessage(error).slice(0, MAX_TEXT_LENGTH) };
    } finally {
      this.#readers.delete(reader);
      for (const directory of opened) directory.close();
    }
    const block = Buffer.alloc(REPORT_BYTES, ' ');
    block.write(JSON.stringify(report));
    yield block;
  }

  async #requirePresent(path: string): Promise<void> {
    await requireMounts(path);
    if (await this.#deps.volumes.isMissing(path))
      throw refused('the directory of the volume is missing, or its disk is not mounted');
  }

  async #requireAtRest(path: string): Promise<void> {
    if (!this.#deps.holds.isHeld(path) || !(await settleVolume(path))) throw refused('the volume is not held');
    const [user] = this.#usersOf(path);
    if (user !== undefined) throw refused(`the allocation ${user} still uses the volume`);
  }

  #usersOf(path: string): readonly string[] {
    return this.#deps.runners().flatMap(({ id, isTerminal, group, assigned }) => {
      const mounts = Object.values(group?.volumes ?? {}).some(
        (request) => request.type === 'host' && this.find(volumeName(request, assigned.allocation))?.path === path,
      );
      return mounts && !isTerminal ? [id] : [];
    });
  }
}

const refused = (reason: string, cause?: unknown): Error =>
  clientError({ code: 'CLIENT_VOLUME_REFUSED' }, reason, cause);

const withCause = (work: Promise<void>): Promise<void> =>
  work.catch((error: unknown) => {
    throw refused(errorMessage(error), error);
  });
