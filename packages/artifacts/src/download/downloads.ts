import type { TaskHookContext } from '@steppe/client';
import { findUser, placementsDirectory, taskOwner } from '@steppe/client/internal';
import { Directory, recordsDirectory } from '@steppe/client/files';
import type { Allocation } from '@steppe/domain';
import { uploadDigestOf } from '@steppe/domain/internal';
import { makeDirectoryDurably, taskProcessTitle } from '@steppe/runtime/internal';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { DownloadSettings } from './download-settings.js';
import { findDestination, isInSecrets } from './find-destination.js';
import { keyOf, type Artifact } from './artifact.js';
import type { DownloadProgram } from './download-program.js';
import type { DownloadRequest, FileOwner } from './download-request.js';
import { DownloadSlots, type DownloadOwner } from './download-slots.js';

/** Characters in the options and headers of an artifact, with their references replaced. */
const MAX_OPTIONS = 1_024 * 1_024;

type AllocationVersion = Pick<Allocation, 'id' | 'allocModifyIndex'>;

/** Writes the verified content of an allocation's upload to a file. */
export type UploadFetcher = (request: {
  readonly digest: string;
  readonly allocation: AllocationVersion;
  readonly path: string;
  readonly signal: AbortSignal;
}) => Promise<void>;

interface DownloadsDeps {
  /** Fetches uploads. If it is absent, artifacts whose source is an upload fail. */
  readonly fetchUpload?: UploadFetcher | undefined;
  readonly program: Pick<DownloadProgram, 'run'>;
  readonly settings: Pick<DownloadSettings, 'limits' | 'allowsOutsideLinks'>;
}

interface Attempt {
  readonly signal: AbortSignal;
  readonly allocation: AllocationVersion | undefined;
  readonly isRepair: boolean;
}

/** Downloads artifacts into the directories of their tasks. */
export class Downloads {
  readonly #program: Pick<DownloadProgram, 'run'>;
  readonly #settings: DownloadsDeps['settings'];
  readonly #fetchUpload: UploadFetcher | undefined;
  readonly #slots = new DownloadSlots();
  #uploads = 0;

  constructor({ program, settings, fetchUpload }: DownloadsDeps) {
    this.#fetchUpload = fetchUpload;
    this.#program = program;
    this.#settings = settings;
  }

  /**
   * Rejects with the reason if the download fails, or when the signal is aborted. If the task got the artifact before, its
   * changes are kept.
   * @param job - the job whose share of the node's downloads is used; by default, each allocation counts as a job
   * @param allocation - the allocation of the task, which uploads need
   */
  async run(
    artifact: Artifact,
    task: TaskHookContext,
    signal: AbortSignal,
    job?: DownloadOwner['job'],
    allocation?: AllocationVersion,
  ): Promise<void> {
    const owner = { job, allocation: task.folders().shared, task: task.name };
    const mark = join(placementsDirectory(task.folders().root), keyOf(task, artifact));
    const isRepair = existsSync(mark);
    await this.#slots.run(owner, () => this.#download(artifact, task, { signal, allocation, isRepair }), signal);
    // The mark must be on the disk before the task can change a file.
    if (!isInSecrets(artifact, task)) await makeDirectoryDurably(mark, 0o700);
  }

  async #download(artifact: Artifact, task: TaskHookContext, { signal, allocation, isRepair }: Attempt): Promise<void> {
    const { root } = task.folders();
    const temporaryDirectory = join(recordsDirectory(root), 'downloads');
    Directory.open(temporaryDirectory, { createWithMode: 0o700 }).close();
    let length = 0;
    const bounded = (text: string): string => {
      length += text.length;
      if (length > MAX_OPTIONS) throw new Error(`options and headers have more than ${MAX_OPTIONS} characters`);
      return text;
    };
    const interpolated = (texts: Readonly<Record<string, string>>) =>
      Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, bounded(task.interpolate(text))]));
    const request: DownloadRequest = {
      source: task.interpolate(artifact.source),
      options: interpolated(artifact.options),
      headers: interpolated(artifact.headers),
      isFile: artifact.mode === 'file',
      isRepair,
      insecure: artifact.insecure,
      destination: findDestination(task.interpolate(artifact.destination), task),
      temporaryFolder: temporaryDirectory,
      owner: (artifact.chown ? await findOwner(task.task().user) : undefined) ?? taskOwner(root),
      allowsOutsideLinks: this.#settings.allowsOutsideLinks,
      limits: this.#settings.limits,
    };
    const title = taskProcessTitle('download', { taskName: task.name, allocId: basename(dirname(root)) });
    const context = { folder: temporaryDirectory, allocations: dirname(dirname(root)), title, signal };
    const digest = uploadDigestOf(request.source);
    if (digest === undefined || allocation === undefined || this.#fetchUpload === undefined)
      return this.#program.run(request, context);
    this.#uploads += 1;
    const uploadFile = join(temporaryDirectory, `upload-${this.#uploads}`);
    try {
      await this.#fetchUpload({ digest, allocation, path: uploadFile, signal });
      await this.#program.run({ ...request, uploadFile }, context);
    } finally {
      await rm(uploadFile, { force: true });
    }
  }
}

/** The user of a task; `undefined` if it is the agent's, or if the agent is not root and cannot chown. */
async function findOwner(user: string): Promise<FileOwner | undefined> {
  if (user === '' || process.getuid?.() !== 0) return undefined;
  const [, uid, gid = uid] = /^(\d+)(?::(\d+))?$/.exec(user) ?? [];
  if (uid !== undefined) return { uid: Number(uid), gid: Number(gid) };
  const found = await findUser(user);
  if (found === undefined) throw new Error(`there is no user ${JSON.stringify(user)} on this node`);
  return found;
}
