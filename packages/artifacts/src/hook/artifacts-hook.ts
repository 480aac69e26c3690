import {
  HOOK_ORDER,
  hookFailure,
  type AllocationHook,
  type AllocHookContext,
  type AttachedHook,
  type TaskHookContext,
  type TaskStartContext,
  type UntimedEvent,
} from '@steppe/client';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import type { Artifact } from '../download/artifact.js';
import type { Downloads } from '../download/downloads.js';
import { findDestination } from '../download/find-destination.js';
import { withoutSecrets } from './without-secrets.js';

/** Task events with Nomad's types and texts. */
const ARTIFACT_EVENTS = {
  downloading: (): UntimedEvent => ({
    type: 'Downloading Artifacts',
    message: '',
    displayMessage: 'Client is downloading artifacts',
    details: {},
  }),
  /** @param source - without secrets */
  failed: (source: string, problem: string): UntimedEvent => {
    const text = `failed to download artifact ${JSON.stringify(source)}: ${problem}`;
    return { type: 'Failed Artifact Download', message: '', displayMessage: text, details: { download_error: text } };
  },
};

/** Downloads the artifacts of tasks before their first start. */
export class ArtifactsHook implements AllocationHook {
  readonly name = 'artifacts';
  readonly onlyDeclaredTokens: boolean = true;
  readonly order = HOOK_ORDER.artifacts;
  readonly #downloads: Pick<Downloads, 'run'>;

  constructor({ downloads }: { readonly downloads: Pick<Downloads, 'run'> }) {
    this.#downloads = downloads;
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const { tasks } = allocation.current().group;
    const hasArtifacts = tasks.some(({ artifacts }) => artifacts.length > 0);
    return hasArtifacts ? new AllocationArtifacts(allocation, this.#downloads) : undefined;
  }
}

/** Remembers which artifacts the tasks of an allocation have. */
class AllocationArtifacts implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #downloads: Pick<Downloads, 'run'>;
  readonly #present: Set<string>;
  /** Those in `secrets`, which are not stored because a reboot empties that directory. */
  readonly #volatile = new Set<string>();

  constructor(allocation: AllocHookContext, downloads: Pick<Downloads, 'run'>) {
    this.#allocation = allocation;
    this.#downloads = downloads;
    const before = allocation.recall();
    this.#present = new Set(Array.isArray(before) ? before.map(String) : []);
  }

  forTask(task: TaskHookContext) {
    return {
      prepare: async (start: TaskStartContext): Promise<undefined> => {
        const missing = task.task().artifacts.filter((artifact) => !this.#present.has(keyOf(task, artifact)));
        if (missing.length === 0) return;
        task.note(ARTIFACT_EVENTS.downloading());
        // Each waiting download listens to the signal.
        setMaxListeners(0, start.signal);
        // The other downloads continue after a failure, so that a retry only fetches what is still missing.
        const downloads = missing.map((artifact) => this.#download(artifact, task, start));
        await Promise.allSettled(downloads);
        await Promise.all(downloads);
      },
    };
  }

  async #download(artifact: Artifact, task: TaskHookContext, { signal }: TaskStartContext): Promise<void> {
    try {
      const { job, allocation } = this.#allocation.current();
      await this.#downloads.run(artifact, task, signal, job, allocation);
    } catch (error) {
      const problem = withoutSecrets(errorMessage(error));
      // The error itself may contain secrets.
      throw hookFailure(ARTIFACT_EVENTS.failed(withoutSecrets(artifact.source), problem), 'retry');
    }
    this.#present.add(keyOf(task, artifact));
    if (isInSecrets(artifact, task)) this.#volatile.add(keyOf(task, artifact));
    await this.#allocation.remember([...this.#present].filter((key) => !this.#volatile.has(key)));
  }
}

function isInSecrets({ destination }: Artifact, task: TaskHookContext): boolean {
  const { root, path } = findDestination(task.interpolate(destination), task);
  return join(root, path[0] ?? '') === task.folders().secrets;
}

/** A hash, because sources may contain secrets. */
const keyOf = ({ name }: TaskHookContext, artifact: Artifact): string =>
  createHash('sha256')
    .update(JSON.stringify([name, artifact]))
    .digest('base64url');
