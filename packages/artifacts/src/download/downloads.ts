import { findUser, type TaskHookContext } from '@steppe/client';
import { Directory, recordsDirectory, taskOwner } from '@steppe/client/files';
import { taskProcessTitle } from '@steppe/runtime/internal';
import { basename, dirname, join } from 'node:path';
import type { DownloadSettings } from './download-settings.js';
import { findDestination } from './find-destination.js';
import type { Artifact } from './artifact.js';
import type { DownloadProgram } from './download-program.js';
import type { DownloadRequest, FileOwner } from './download-request.js';
import { DownloadSlots, type DownloadOwner } from './download-slots.js';

/** Characters in the options and headers of an artifact, with their references replaced. */
const MAX_OPTIONS = 1_024 * 1_024;

interface DownloadsDeps {
  readonly program: Pick<DownloadProgram, 'run'>;
  readonly settings: Pick<DownloadSettings, 'limits' | 'allowsOutsideLinks'>;
}

/** Downloads artifacts into the directories of their tasks. */
export class Downloads {
  readonly #program: Pick<DownloadProgram, 'run'>;
  readonly #settings: DownloadsDeps['settings'];
  readonly #slots = new DownloadSlots();

  constructor({ program, settings }: DownloadsDeps) {
    this.#program = program;
    this.#settings = settings;
  }

  /**
   * Rejects with the reason if the download fails, or when the signal is aborted.
   * @param job - the job whose share of the node's downloads is used; by default, each allocation counts as a job
   */
  async run(artifact: Artifact, task: TaskHookContext, signal: AbortSignal, job?: DownloadOwner['job']): Promise<void> {
    const owner = { job, allocation: task.folders().shared, task: task.name };
    await this.#slots.run(owner, () => this.#download(artifact, task, signal), signal);
  }

  async #download(artifact: Artifact, task: TaskHookContext, signal: AbortSignal): Promise<void> {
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
      insecure: artifact.insecure,
      destination: findDestination(task.interpolate(artifact.destination), task),
      temporaryFolder: temporaryDirectory,
      owner: (artifact.chown ? await findOwner(task.task().user) : undefined) ?? taskOwner(root),
      allowsOutsideLinks: this.#settings.allowsOutsideLinks,
      limits: this.#settings.limits,
    };
    const title = taskProcessTitle('download', { taskName: task.name, allocId: basename(dirname(root)) });
    await this.#program.run(request, {
      folder: temporaryDirectory,
      allocations: dirname(dirname(root)),
      title,
      signal,
    });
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
