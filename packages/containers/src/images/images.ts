import type { ImageName } from '@steppe/domain/internal';
import type { Readable } from 'node:stream';
import { openBelow, resolvePath, using } from '@steppe/client/files';
import { openRegular } from '@steppe/client/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { abortable, AbortScope } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { basename, dirname, join } from 'node:path';
import type { Engine } from '../engine/engine.js';
import { containersError, startRefused } from '../errors.js';
import { matchesAny } from '../glob.js';
import type { PluginSettings } from '../settings/plugin-settings.js';
import { durationMs, type TaskSettings } from '../settings/task-settings.js';
import { authHeader, findCredentials, type CredentialSources } from './credentials.js';
import { imageName } from './image-name.js';
import { PullProgress } from './pull-progress.js';
import { PulledImages } from './pulled-images.js';

export interface ImagesDeps {
  readonly engine: Engine;
  readonly credentials: CredentialSources;
  readonly pullsFile?: string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A task that needs an image. */
export interface ImageUser {
  readonly settings: Pick<
    TaskSettings,
    'image' | 'forcePull' | 'imagePullTimeout' | 'load' | 'auth' | 'authSoftFail' | 'platform' | 'archive'
  >;
  readonly taskFolder: string;
  /** The namespace of the task's job. */
  readonly namespace?: string | undefined;
  /** Shows progress to the user. */
  readonly report: (progress: string) => void;
  /** Aborts when the image is no longer needed. */
  readonly signal?: AbortSignal | undefined;
  /** Whether the image was just pulled for this task, so that neither `force_pull` nor `latest` pulls it again. */
  readonly isPrefetched?: boolean;
}

interface Pull {
  readonly done: Promise<void>;
  /** Its waiters. The pull is cancelled when there are none. */
  readonly users: Set<ImageUser>;
  readonly abort: AbortScope;
}

const PROGRESS_INTERVAL_MS = 2 * 60_000;
const ACTIVITY_CHECK_MS = 10_000;
const MISSING = /Error: image \S+ not found/;

/**
 * `FETCHED` and the results of `keptImageKey` take the place of a namespace in the record of pulls. No namespace can
 * have such a name.
 */
const FETCHED = '*';
const keptImageKey = (namespace: string, image: string): string => `${namespace} ${image}`;

/** Settings of an image that no task has asked for. */
const PLAIN_IMAGE = {
  forcePull: false,
  load: '',
  auth: { username: '', password: '', email: '', serverAddress: '' },
  authSoftFail: false,
  platform: '',
  archive: '',
};

/** Makes images available on this node. Concurrent pulls of the same image are coalesced. */
export class Images {
  readonly #plugin: PluginSettings;
  readonly #deps: ImagesDeps;
  readonly #pulls = new Map<string, Pull>();
  readonly #pulled: PulledImages;

  constructor(plugin: PluginSettings, deps: ImagesDeps) {
    this.#plugin = plugin;
    this.#deps = deps;
    this.#pulled = new PulledImages(deps.pullsFile, deps.logger);
  }

  /** Whether any job may use the node's image of this name. */
  isShared(image: string): boolean {
    return matchesAny(this.#plugin.sharedImages, image);
  }

  /** Whether the agent has fetched an image itself, and can therefore fetch it again. */
  isFetched(imageId: string): boolean {
    return this.#pulled.has(FETCHED, imageId);
  }

  /**
   * Lets a task restart from the image that it already runs, even if the node's settings no longer share that image.
   */
  keep(image: string, imageId: string, namespace = ''): void {
    if (!this.isShared(image) && !this.#pulled.has(namespace, imageId))
      this.#pulled.add(keptImageKey(namespace, image), imageId);
  }

  /**
   * Finds, loads or pulls the image of a task. @returns its id. Rejects with IMAGE_UNAVAILABLE, and with
   * DRIVER_START_REFUSED for an invalid name or a forbidden archive. Rejects with the reason of the signal if it aborts during a pull
   */
  async require(user: ImageUser): Promise<string> {
    const { engine } = this.#deps;
    const { archive, image, forcePull, load } = user.settings;
    if ((archive !== '' || load !== '') && !this.#plugin.sharedImages.includes('*'))
      throw startRefused(
        `loading an image needs shared_images = ["*"] in the node's plugin, because an archive can replace the images of other jobs`,
      );
    if (archive !== '') return engine.requireImage(await this.#load(archive, user));
    const name = imageName(image);
    // The `latest` tag may have moved.
    const mayReuse = (!forcePull && !name.isLatest) || user.isPrefetched === true;
    const found = await engine.image(image);
    const isKept = found !== undefined && this.#pulled.has(keptImageKey(user.namespace ?? '', image), found);
    if (found !== undefined && mayReuse && (isKept || this.isShared(image))) return found;
    if (!this.isShared(image)) return this.#requireOwn(name, user, mayReuse);
    if (load === '') await this.#pull(name, user);
    else await this.#load(join('local', load), user);
    return this.#noteFetched(image, found);
  }

  /** Finds or pulls the image of pause containers. @returns its id */
  async requireInfra(signal?: AbortSignal): Promise<string> {
    const { infraImage: image, infraImagePullTimeoutMs } = this.#plugin;
    const found = await this.#deps.engine.image(image);
    if (found !== undefined) return found;
    const settings = { ...PLAIN_IMAGE, image, imagePullTimeout: `${infraImagePullTimeoutMs}ms` };
    return this.require({ settings, taskFolder: '', report: () => undefined, signal });
  }

  /** The registry decides whether a namespace gets an image, even one that the node has. */
  async #requireOwn(name: ImageName, user: ImageUser, mayReuse: boolean): Promise<string> {
    const { engine } = this.#deps;
    const { namespace = '' } = user;
    // An engine may take a short name for an id, or for an image of another registry.
    const fullName = `${name.repository}${name.tag.includes(':') ? '@' : ':'}${name.tag}`;
    let id = await engine.image(fullName);
    if (id === undefined || !mayReuse || !this.#pulled.has(namespace, id)) {
      await this.#pull(name, user);
      id = await this.#noteFetched(fullName, id);
    }
    this.#pulled.add(namespace, id);
    return id;
  }

  /**
   * @param before - the ID of the image with this name before the pull
   * @returns the ID of the image that has the name now
   */
  async #noteFetched(image: string, before: string | undefined): Promise<string> {
    const id = await this.#deps.engine.requireImage(image);
    if (id !== before) this.#pulled.add(FETCHED, id);
    return id;
  }

  async #load(file: string, { taskFolder }: ImageUser): Promise<string> {
    return this.#deps.engine.load(await openArchive(taskFolder, file));
  }

  async #pull(name: ImageName, user: ImageUser): Promise<void> {
    const { image, platform } = user.settings;
    const auth = await this.#buildAuthHeader(name, user);
    user.report('Downloading image');
    const key = [name.repository, name.tag, auth, platform].join(' ');
    const pull = this.#pulls.get(key) ?? this.#begin(key, name, user, auth);
    pull.users.add(user);
    try {
      await abortable(pull.done, user.signal);
    } catch (error) {
      if (user.signal?.aborted === true) throw error;
      const message = `Failed to pull \`${image}\`: ${errorMessage(error)}${await this.#findHint(user)}`;
      // Other errors are retried, because an image may reach its registry late.
      if (MISSING.test(errorMessage(error))) throw startRefused(message, error);
      throw containersError({ code: 'IMAGE_UNAVAILABLE', image }, message, error);
    } finally {
      pull.users.delete(user);
      if (pull.users.size === 0) {
        this.#forget(key, pull);
        pull.abort.abort(new Error('no task needs the image any more'));
      }
    }
  }

  /** What would let a task use the node's own copy of an image. */
  async #findHint({ settings: { image }, namespace = '' }: ImageUser): Promise<string> {
    const id = await this.#deps.engine.image(image).catch(() => undefined);
    if (id === undefined) return '';
    return this.isShared(image) || this.#pulled.has(namespace, id)
      ? '; a local image exists, use a tag other than latest'
      : `; a local image exists, which needs shared_images = [${JSON.stringify(image)}] in the node's plugin`;
  }

  #forget(key: string, pull: Pull): void {
    if (this.#pulls.get(key) === pull) this.#pulls.delete(key);
  }

  async #buildAuthHeader(name: ImageName, { settings }: ImageUser): Promise<string> {
    const { credentials, logger } = this.#deps;
    try {
      return authHeader(await findCredentials(name, settings, this.#plugin.auth, credentials));
    } catch (error) {
      if (!settings.authSoftFail) throw error;
      logger.warn('pulling image without credentials', { image: settings.image, error: errorMessage(error) });
      return '';
    }
  }

  #begin(key: string, { repository, tag }: ImageName, { settings }: ImageUser, auth: string): Pull {
    const { clock, engine } = this.#deps;
    const users: Pull['users'] = new Set();
    const progress = new PullProgress({ clock });
    const timeoutMs = durationMs(settings.imagePullTimeout) ?? this.#plugin.imagePullTimeoutMs;
    const abort = new AbortScope({ clock, timeoutMs, reason: () => new Error('context deadline exceeded') });
    const timers = [
      clock.setTicker(ACTIVITY_CHECK_MS, () => {
        if (progress.idleMs > this.#plugin.pullActivityTimeoutMs) abort.abort(new Error('context canceled'));
      }),
      clock.setTicker(PROGRESS_INTERVAL_MS, () => {
        for (const { report } of users) report(`Docker image pull progress: ${progress.toString()}`);
      }),
    ];
    const pulled = engine.pull({
      repository,
      tag,
      auth,
      platform: settings.platform || undefined,
      signal: abort.signal,
      onProgress: (report) => progress.add(report),
    });
    const done = pulled.finally(() => {
      abort.release();
      for (const timer of timers) timer.cancel();
      this.#forget(key, pull);
    });
    // Its users may have left.
    done.catch(() => undefined);
    const pull = { done, users, abort };
    this.#pulls.set(key, pull);
    return pull;
  }
}

/** A sparse file costs its task nothing, but the engine would get all of it. File systems may compress, or count blocks late. */
const MAX_HOLE_BYTES = 4 * 1_024 ** 3;
const MAX_COMPRESSION = 100;

/** Opens an archive with an image in the directory of a task. Rejects with DRIVER_START_REFUSED. */
async function openArchive(taskDir: string, file: string): Promise<Readable> {
  try {
    const { entry } = using(openBelow(dirname(taskDir), [basename(taskDir)]), (task) => resolvePath(task, file));
    if (entry.stats.size > MAX_HOLE_BYTES + MAX_COMPRESSION * 512 * entry.stats.blocks) {
      entry.close();
      throw startRefused(
        `cannot load the image: ${JSON.stringify(file)} is a sparse file of ${entry.stats.size} bytes`,
      );
    }
    // Ends at its present size, even if another task keeps writing to it.
    return (await using(entry, openRegular)).createReadStream({ end: Math.max(0, entry.stats.size - 1) });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'DRIVER_START_REFUSED') throw error;
    if (code === 'EXDEV') throw startRefused(`cannot load an image from outside of the task: ${file}`);
    throw startRefused(`cannot load the image: the task has no file ${JSON.stringify(file)}`, error);
  }
}
