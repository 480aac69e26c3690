import { decodeJson } from '@steppe/domain/decoding/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import * as v from 'valibot';
import type { Repository } from './repository.js';
import { streamRestic, type Chunks, type ResticOptions } from './restic-process.js';

const OPEN_TIMEOUT_MS = 30_000;
const DATA_TAG = 'steppe';
const MARK_TAG = 'steppe-complete';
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
}

export interface BackupListing {
  /** The complete files, oldest first. */
  readonly backups: readonly StoredBackup[];
  /** The IDs of the snapshots that could not be read. Each may stand for a file that `backups` lacks. */
  readonly unreadable: readonly string[];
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
  ) {}

  /** Checks the address, the credentials and the passphrase, which needs no write access. */
  static async open(repository: Repository, options: Options): Promise<Restic> {
    const restic = new Restic(repository, options);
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

  /** Runs a command of restic, and returns its output. */
  run(args: readonly string[], input?: Chunks): Promise<string> {
    return text(streamRestic(this.repository, args, { ...this.options, input }));
  }

  /** Stores a file, and returns its size. If the content is incomplete, `chunks` must throw instead of ending. */
  async store(file: string, chunks: Chunks): Promise<number> {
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
    await backUp('complete', [MARK_TAG, pair, `bytes=${bytes}`], Readable.from([Buffer.from('complete\n')]));
    return bytes;
  }

  /** Lists the complete files without taking a lock. */
  async list(): Promise<BackupListing> {
    const { snapshots, unreadable } = await this.#readSnapshots();
    const backups = pairsIn(snapshots)
      .map(({ data: { id, time, hostname, paths }, mark }) => ({
        id,
        host: hostname,
        file: paths[0]?.split(/[/\\]/).at(-1) ?? '',
        timeMs: Date.parse(time),
        bytes: Number(tagOf(mark, 'bytes')),
      }))
      .sort((a, b) => a.timeMs - b.timeMs);
    return { backups, unreadable };
  }

  /** Reads a file without taking a lock. It throws instead of ending unless it has yielded the whole file. */
  async *read({ id, file, bytes }: StoredBackup): Chunks {
    let seen = 0;
    for await (const chunk of streamRestic(this.repository, ['--no-lock', 'dump', id, `/${file}`], this.options)) {
      seen += chunk.length;
      yield chunk;
    }
    if (seen !== bytes) throw new Error(`restic has read ${seen} bytes of the backup, instead of ${bytes}`);
  }

  /**
   * Deletes this region's incomplete files, and those that the policy does not keep. No `store` of this region may be
   * running.
   * @param policy - flags of `restic forget`, such as `--keep-daily=7`, which apply to each name
   */
  async retain(policy: readonly string[]): Promise<void> {
    // An incomplete file must not take the place of a complete one.
    await this.#forgetUnpaired();
    await this.run(['forget', this.#hostFlag, `--tag=${DATA_TAG}`, '--group-by=paths', ...policy]);
    await this.#forgetUnpaired();
    await this.run(['prune']);
  }

  get #host(): string {
    return this.options.host ?? 'steppe';
  }

  get #hostFlag(): string {
    return `--host=${this.#host}`;
  }

  async #forgetUnpaired(): Promise<void> {
    const { snapshots, unreadable } = await this.#readSnapshots();
    // The partner of an unreadable snapshot would look like an incomplete file.
    if (unreadable.length > 0) throw new Error(describeUnreadable(unreadable));
    const all = snapshots.filter(({ hostname }) => hostname === this.#host);
    const paired = new Set(pairsIn(all).flatMap(({ data, mark }) => [data, mark]));
    const ids = all.filter((each) => !paired.has(each)).map(({ id }) => id);
    if (ids.length > 0) await this.run(['forget', ...ids]);
  }

  /**
   * `restic snapshots` succeeds without those that it cannot read, so its output is compared with the names in the
   * storage.
   */
  async #readSnapshots(): Promise<{ readonly snapshots: readonly Snapshot[]; readonly unreadable: readonly string[] }> {
    const stored = await this.#listSnapshotIds();
    const json = await this.run(['--no-lock', 'snapshots', '--json']);
    const all = decodeJson(v.nullable(v.array(SNAPSHOT)), json, { subject: "restic's list of snapshots" }) ?? [];
    const read = new Set(all.map(({ id }) => id));
    const missing = [...stored].filter((id) => !read.has(id));
    // Another region may have deleted them meanwhile.
    const remaining = missing.length > 0 ? await this.#listSnapshotIds() : stored;
    return {
      snapshots: all.filter(({ tags }) => tags.includes(DATA_TAG) || tags.includes(MARK_TAG)),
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

const tagOf = ({ tags }: Snapshot, name: string): string | undefined =>
  tags.find((tag) => tag.startsWith(`${name}=`))?.slice(name.length + 1);

function pairsIn(all: readonly Snapshot[]): readonly { readonly data: Snapshot; readonly mark: Snapshot }[] {
  const marks = new Map(all.filter(({ tags }) => tags.includes(MARK_TAG)).map((mark) => [tagOf(mark, 'pair'), mark]));
  return all.flatMap((data) => {
    const mark = marks.get(tagOf(data, 'pair'));
    return mark !== undefined && data.tags.includes(DATA_TAG) ? [{ data, mark }] : [];
  });
}
