import type { TaskPrefetch } from '@steppe/client';
import type { Clock } from '@steppe/runtime';
import { onAbort } from '@steppe/runtime/internal';
import { isDeepStrictEqual } from 'node:util';
import { containerName } from '../request/names.js';
import type { Fields } from '../settings/settings-reader.js';
import type { ImageCollector } from './image-collector.js';
import type { Images, ImageUser } from './images.js';

type ImageSettings = ImageUser['settings'];
type TaskKey = Pick<TaskPrefetch, 'allocId' | 'taskName'>;

export interface ImagePrefetcherDeps {
  /** Reads the `config` block of a task. @throws DRIVER_CONFIG_INVALID */
  readonly readSettings: (config: Fields, task: TaskKey) => ImageSettings;
  readonly images: Pick<Images, 'require'>;
  readonly collector: Pick<ImageCollector, 'use' | 'release'>;
  readonly clock: Clock;
}

/** The settings of either driver that decide which image is pulled, and how. */
const PULL_SETTINGS = new Set([
  'image',
  'load',
  'force_pull',
  'image_pull_timeout',
  'auth',
  'auth_soft_fail',
  'os',
  'arch',
  'variant',
]);
/** A task that starts later than this, such as a poststop task, asks the registry again whether its tag has moved. */
const MAX_AGE_MS = 60 * 60_000;

/** Pulls the images of tasks before they start, and keeps them from garbage collection until then. */
export class ImagePrefetcher {
  readonly #deps: ImagePrefetcherDeps;
  /** Completed pulls, by container name. */
  readonly #pulled = new Map<string, { readonly settings: ImageSettings; readonly atMs: number }>();

  constructor(deps: ImagePrefetcherDeps) {
    this.#deps = deps;
  }

  /** Rejects with DRIVER_CONFIG_INVALID, and like {@link Images.require}. */
  async prefetch(task: TaskPrefetch): Promise<void> {
    const { clock, collector, images, readSettings } = this.#deps;
    const { config, namespace, report, signal, unresolved } = task;
    if (unresolved.some((setting) => PULL_SETTINGS.has(setting))) return;
    const settings = readSettings(config, task);
    // Archives are files of the task, which its artifacts have yet to download.
    if (settings.load !== '' || settings.archive !== '') return;
    const imageId = await images.require({ settings, taskFolder: '', namespace, report, signal });
    const name = containerName(task);
    const user = `prefetch of ${name}`;
    const release = (): void => {
      this.#pulled.delete(name);
      collector.release(imageId, user);
    };
    collector.use(imageId, user);
    this.#pulled.set(name, { settings, atMs: clock.monotonic() });
    onAbort(signal, release);
  }

  /** Whether a prefetch has done the pull of this start. It counts only for the first start of a task. */
  take(task: TaskKey, settings: ImageSettings): boolean {
    const name = containerName(task);
    const pulled = this.#pulled.get(name);
    this.#pulled.delete(name);
    if (pulled === undefined || this.#deps.clock.monotonic() - pulled.atMs > MAX_AGE_MS) return false;
    return (['image', 'platform', 'auth'] as const).every((key) =>
      isDeepStrictEqual(pulled.settings[key], settings[key]),
    );
  }
}
