import { decodeJson } from '@steppe/domain/decoding/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import * as v from 'valibot';
import type { Repository } from './repository.js';
import { ResticFailure, streamRestic, type Chunks, type ResticOptions } from './restic-process.js';

const OPEN_TIMEOUT_MS = 30_000;
const DATA_TAG = 'steppe';
const MARK_TAG = 'steppe-complete';
/** A copy that may be torn has a mark of its own, so that no version takes it for a good one. */
const TORN_TAG = 'steppe-torn';
/** `restic repair snapshots` gives this tag to a snapshot from which it has removed lost data. */
const REPAIRED_TAG = 'repaired';
const OLDEST_MINOR_VERSION = 14;
const CORRUPT = /repository contains errors|LoadIndex returned errors/;
const LOST = /specified key does not exist|no such file|not found in (?:repository|index)|verification failed/i;
const ABSENT = /specified key does not exist|config: no such file/i;

const STRINGS = v.array(v.string());
/** Other programs may share the repository, and their snapshots can lack a host and tags. */
const SNAPSHOT = v.object({
  id: v.string(),
  time: v.string(),
  hostname: v.optional(v.string(), ''),
  paths: v.nullish(STRINGS, []),
  tags: v.nullish(STRINGS, []),
});
type Snapshot = v.InferOutput<typeof SNAPSHOT>;

interface Options extends ResticOptions {
  /** The ID of the region that writes. Regions may share a repository. */
  readonly host?: string;
  /** Whether to create the repository if it does not exist. Its bucket must exist. */
  readonly creates?: boolean;
  /** Whether each stored file is read back before it is marked as complete. */
  readonly readsBack?: boolean;
}

/** A complete file in a repository. */
export interface StoredBackup {
  /** The ID of restic's snapshot. Commands show its first eight characters. */
  readonly id: string;
  readonly file: string;
  /** The ID of the region that has stored the file. */
  readonly host: string;
  /** When restic began to read it. */
  readonly timeMs: number;
  readonly bytes: number;
  /** Whether its files may not fit together. Such a backup is restored only by its ID. */
  readonly isTorn: boolean;
  readonly digest?: string | undefined;
  /** The ID of the snapshot that marks it as complete. */
  readonly markId: string;
}

interface StoreOptions {
  /** This function is called when the content has ended. */
  readonly isTorn?: () => boolean;
  readonly digest?: string;
}

export interface BackupListing {
  /** The complete files, oldest first. */
  readonly backups: readonly StoredBackup[];
  /** The IDs of the snapshots that could not be read. Each may stand for a file that `backups` lacks. */
  readonly unreadable: readonly string[];
  /** This region's snapshots that belong to no complete file, as far as the others could be read. */
  readonly unpaired?: readonly Pick<StoredBackup, 'id' | 'timeMs'>[];
}

/**
 * Steppe's files in a restic repository. restic makes a snapshot even of an input that was cut off, so each file is
 * followed by a tiny second snapshot that marks it as complete. `restic tag` would need an exclusive lock, which the lock of any
 * interrupted backup prevents for half an hour.
 */
export class Restic {
  private constructor(
    readonly repository: Repository,
    private readonly options: Options,
    private readonly minorVersion: number,
  ) {}

  /** Checks the address, the credentials and the passphrase, which needs no write access. */
  static async open(repository: Repository, options: Options): Promise<Restic> {
    const version = /^restic (\d+)\.(\d+)/.exec(await text(streamRestic(repository, ['version'], options)));
    const restic = new Restic(repository, options, version?.[1] === '0' ? Number(version[2]) : Infinity);
    if (restic.minorVersion < OLDEST_MINOR_VERSION)
      throw new Error(`This machine has ${version?.[0]}, and backups need 0.${OLDEST_MINOR_VERSION} or newer`);
    const reason = (): Error => new Error(`it has not answered within ${OPEN_TIMEOUT_MS / 1_000} seconds`);
    const deadline = { clock: new SystemClock(), timeoutMs: OPEN_TIMEOUT_MS, reason, signals: [options.signal] };
    try {
      await withDeadline(deadline, (signal) =>
        text(streamRestic(repository, ['--no-lock', 'cat', 'config'], { ...options, signal, isFirst: true })),
      );
    } catch (cause) {
      options.signal?.throwIfAborted();
      const problem = errorMessage(cause).replace('wrong password or no key found', 'the passphrase is wrong');
      if (!ABSENT.test(problem))
        throw new Error(`Error opening the repository ${repository.url}: ${problem}`, { cause });
      if (options.creates !== true) throw new Error(`There is no repository at ${repository.url}`, { cause });
      await restic.run(['init']);
    }
    return restic;
  }

  /** The same repository with other options, without opening it again. */
  with(options: Pick<Options, 'signal' | 'readsBack'>): Restic {
    return new Restic(this.repository, { ...this.options, ...options }, this.minorVersion);
  }

  /** Runs a command of restic, and returns its output. */
  run(args: readonly string[], input?: Chunks): Promise<string> {
    return text(streamRestic(this.repository, args, { ...this.options, input }));
  }

  /** Stores a file, and returns its size. If the content is incomplete, `chunks` must throw instead of ending. */
  async store(file: string, chunks: Chunks, { isTorn, digest }: StoreOptions = {}): Promise<number> {
    const pair = `pair=${randomUUID()}`;
    const backUp = (name: string, tags: readonly string[], input: Chunks): Promise<string> =>
      this.run(
        ['backup', '--force', this.#hostFlag, `--tag=${tags.join(',')}`, '--stdin', `--stdin-filename=${name}`],
        input,
      );
    let bytes = 0;
    async function* counted(): Chunks {
      for await (const chunk of chunks) {
        bytes += chunk.length;
        yield chunk;
      }
    }
    await backUp(file, [DATA_TAG, pair], counted());
    if (this.options.readsBack === true) for await (const _ of this.#dump([`--tag=${pair}`, 'latest'], file, bytes));
    const facts = [`bytes=${bytes}`, ...(digest ? [`digest=${digest}`] : [])];
    await backUp(
      'complete',
      [isTorn?.() === true ? TORN_TAG : MARK_TAG, pair, ...facts],
      Readable.from([Buffer.from('complete\n')]),
    );
    return bytes;
  }

  /** Lists the complete files without taking a lock. */
  async list(): Promise<BackupListing> {
    const { snapshots, unreadable } = await this.#readSnapshots();
    const pairs = pairsIn(snapshots);
    const paired = new Set(pairs.flatMap(({ data, mark }) => [data, mark]));
    const unpaired = snapshots
      .filter((each) => each.hostname === this.#host && !paired.has(each))
      .map(({ id, time }) => ({ id, timeMs: Date.parse(time) }));
    const backups = pairs
      .map(({ data: { id, time, hostname, paths }, mark }) => ({
        id,
        host: hostname,
        file: paths[0]?.split(/[/\\]/).at(-1) ?? '',
        timeMs: Date.parse(time),
        bytes: Number(tagOf(mark, 'bytes')),
        isTorn: mark.tags.includes(TORN_TAG),
        digest: tagOf(mark, 'digest'),
        markId: mark.id,
      }))
      .sort((a, b) => a.timeMs - b.timeMs);
    return { backups, unreadable, unpaired };
  }

  /** Reads a file without taking a lock. It throws instead of ending unless it has yielded the whole file. */
  read({ id, file, bytes }: StoredBackup): Chunks {
    return this.#dump([id], file, bytes);
  }

  /**
   * Checks that the storage has everything that the snapshots refer to, and reads a subset of the data. It takes no
   * lock, so another region's retention can cause findings that a second check does not have.
   * @param subset - such as `3/28`
   * @returns what restic has found, or `undefined` if the repository is sound
   */
  async check(subset: string): Promise<string | undefined> {
    try {
      await this.run(['--no-lock', 'check', `--read-data-subset=${subset}`]);
      return undefined;
    } catch (error) {
      if (error instanceof ResticFailure && CORRUPT.test(error.output)) return error.output;
      throw error;
    }
  }

  /**
   * Removes lost and corrupt data from the index, so that the next backups store it again. It deletes no snapshot.
   * @param findings - the result of {@link check}
   */
  async repair(findings: string): Promise<void> {
    await this.run(this.minorVersion < 16 ? ['rebuild-index'] : ['repair', 'index']);
    // Versions that can salvage a corrupt pack print the command for that.
    const packs = /restic repair packs((?: [\da-f]{64})+)/.exec(findings)?.[1]?.trim().split(' ');
    if (packs !== undefined) await this.run(['repair', 'packs', ...packs]);
  }

  /**
   * Deletes this region's incomplete files, and those that `choose` returns. No `store` of this region may be running.
   * @param sinceMs - the start of the earliest run that may have left an incomplete file. An older snapshot without its
   * partner is kept, because the storage may only have failed to list that.
   */
  async retain(
    { backups, unreadable, unpaired = [] }: BackupListing,
    sinceMs: number,
    choose: (own: readonly StoredBackup[]) => readonly StoredBackup[],
  ): Promise<void> {
    // The partner of an unreadable snapshot would look like an incomplete file.
    if (unreadable.length > 0) throw new Error(describeUnreadable(unreadable));
    const expired = choose(backups.filter(({ host }) => host === this.#host));
    const incomplete = unpaired.filter(({ timeMs }) => timeMs >= sinceMs).map(({ id }) => id);
    const ids = [...incomplete, ...expired.flatMap(({ id, markId }) => [id, markId])];
    if (ids.length > 0) await this.run(['forget', '--prune', ...ids]);
  }

  async *#dump(snapshot: readonly string[], file: string, bytes: number): Chunks {
    let seen = 0;
    const args = ['--no-lock', 'dump', ...snapshot, `/${file}`];
    try {
      for await (const chunk of streamRestic(this.repository, args, this.options)) {
        seen += chunk.length;
        yield chunk;
      }
    } catch (cause) {
      if (!(cause instanceof ResticFailure && LOST.test(cause.output))) throw cause;
      throw new Error(
        `This backup has lost data in the repository, so choose another from \`steppe backups list\` (${errorMessage(cause)})`,
        {
          cause,
        },
      );
    }
    if (seen !== bytes) throw new Error(`restic has read ${seen} bytes of the backup, instead of ${bytes}`);
  }

  get #host(): string {
    return this.options.host ?? 'steppe';
  }

  get #hostFlag(): string {
    return `--host=${this.#host}`;
  }

  /**
   * `restic snapshots` succeeds without those that it cannot read, so its output is compared with the names in the
   * storage.
   */
  async #readSnapshots(): Promise<{ readonly snapshots: readonly Snapshot[]; readonly unreadable: readonly string[] }> {
    const [stored, json] = await Promise.all([this.#listSnapshotIds(), this.run(['--no-lock', 'snapshots', '--json'])]);
    const all = decodeJson(v.nullable(v.array(SNAPSHOT)), json, { subject: "restic's list of snapshots" }) ?? [];
    const read = new Set(all.map(({ id }) => id));
    const missing = [...stored].filter((id) => !read.has(id));
    // Another region may have deleted them meanwhile.
    const remaining = missing.length > 0 ? await this.#listSnapshotIds() : stored;
    return {
      snapshots: all.filter(({ tags }) => tags.includes(DATA_TAG) || isMark(tags)),
      unreadable: missing.filter((id) => remaining.has(id)),
    };
  }

  async #listSnapshotIds(): Promise<ReadonlySet<string>> {
    return new Set((await this.run(['--no-lock', 'list', 'snapshots'])).split('\n').filter(Boolean));
  }
}

export function describeUnreadable([first, ...others]: readonly string[]): string {
  return `restic cannot read the snapshot ${first}${others.length > 0 ? `, and ${others.length} more` : ''}`;
}

const isMark = (tags: readonly string[]): boolean => tags.includes(MARK_TAG) || tags.includes(TORN_TAG);

const tagOf = ({ tags }: Snapshot, name: string): string | undefined =>
  tags.find((tag) => tag.startsWith(`${name}=`))?.slice(name.length + 1);

function pairsIn(all: readonly Snapshot[]): readonly { readonly data: Snapshot; readonly mark: Snapshot }[] {
  const marks = new Map(all.filter(({ tags }) => isMark(tags)).map((mark) => [tagOf(mark, 'pair'), mark]));
  return all.flatMap((data) => {
    const mark = marks.get(tagOf(data, 'pair'));
    return mark !== undefined && data.tags.includes(DATA_TAG) && !data.tags.includes(REPAIRED_TAG)
      ? [{ data, mark }]
      : [];
  });
}
