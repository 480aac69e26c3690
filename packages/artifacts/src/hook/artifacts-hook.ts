import {
  hookFailure,
  type AllocationHook,
  type AllocHookContext,
  type AttachedHook,
  type TaskHookContext,
  type TaskStartContext,
  type UntimedEvent,
} from '@steppe/client';
import { HOOK_ORDER } from '@steppe/client/internal';
import { errorMessage } from '@steppe/values';
import { setMaxListeners } from 'node:events';
import { keyOf, type Artifact } from '../download/artifact.js';
import type { Downloads } from '../download/downloads.js';
import { isInSecrets } from '../download/find-destination.js';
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
  /**
   * The artifacts in the allocation's record. Artifacts in `secrets` are left out, because a reboot empties that
   * directory.
   */
  readonly #remembered: Set<string>;

  constructor(allocation: AllocHookContext, downloads: Pick<Downloads, 'run'>) {
    this.#allocation = allocation;
    this.#downloads = downloads;
    const before = allocation.recall();
    this.#present = new Set(Array.isArray(before) ? before.map(String) : []);
    this.#remembered = new Set(this.#present);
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
      started: async (): Promise<void> => this.#remember(task),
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
  }

  /** Remembering waits for a flush, so it comes after the start. Until it is done, a new agent repairs the files. */
  #remember(task: TaskHookContext): void {
    const { artifacts } = task.task();
    const added = artifacts.filter((each) => !this.#remembered.has(keyOf(task, each)) && !isInSecrets(each, task));
    for (const artifact of added) for (const keys of [this.#present, this.#remembered]) keys.add(keyOf(task, artifact));
    if (added.length > 0) this.#allocation.remember([...this.#remembered]).catch(() => undefined);
  }
}
