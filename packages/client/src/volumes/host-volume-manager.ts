import type { HostVolume, StoredVolume, VolumeReport } from '@steppe/domain';
import { distinctCapabilities, ORIGIN_PARAMETER } from '@steppe/domain/internal';
import { decodeStored, STORED_VOLUME } from '@steppe/domain/schema/internal';
import { Backoff, sleep, type Clock, type Logger, type Random } from '@steppe/runtime';
import { makeDirectoryDurably, rateLimitedLogger, replaceFile, requireMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { flushTree } from '../alloc-fs/flush-tree.js';
import { keepUnreadable, readRecordFile } from '../host/record-file.js';
import type { NodeIdentity } from '../identity/node-identity.js';
import type { ServerCaller } from '../servers/server-caller.js';
import { levelOfFailure } from '../servers/server-failure.js';
import type { VolumeLink } from '../servers/volume-link.js';
import { isMissing } from './directory-watch.js';
import type { VolumeHolds } from './transfer/volume-holds.js';
import type { VolumePlugin } from './volume-plugin.js';

export interface HostVolumeManagerDeps {
  readonly identity: NodeIdentity;
  readonly link: VolumeLink;
  readonly caller: ServerCaller;
  readonly plugins: readonly VolumePlugin[];
  readonly holds: Pick<VolumeHolds, 'hold' | 'load'>;
  /** File that keeps the list of volumes while the agent is stopped; `undefined` for none. */
  readonly file: string | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

type Volumes = Readonly<Record<string, HostVolume>>;

const MAX_WAIT_MS = 300_000;
/** A volume may have failed only because its mount hung, or was not there yet. */
const MAX_WAIT_AFTER_FAILURE_MS = 15_000;
const MIN_POLL_INTERVAL_MS = 100;
const RETRY = { baseMs: 1_000, maxMs: 30_000, spread: [1, 1.25] } as const;

const REQUIRED = ['id', 'name', 'pluginId', 'hostPath'] as const;

/** Creates and deletes the volumes that the servers have assigned to this node. */
export class HostVolumeManager {
  readonly #deps: HostVolumeManagerDeps;
  readonly #backoff: Backoff;
  #volumes: Volumes = {};
  #lacksVolume = false;
  #missing: readonly string[] = [];

  constructor(deps: HostVolumeManagerDeps) {
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) };
    this.#backoff = new Backoff(RETRY, deps.random);
  }

  /** Volumes that exist, by name. */
  get volumes(): Volumes {
    return this.#volumes;
  }

  /** The names of the volumes that could not be restored, because their directories are missing. */
  get missing(): readonly string[] {
    return this.#missing;
  }

  /** Tells servers which plugins the node has. */
  get attributes(): Readonly<Record<string, string>> {
    return Object.fromEntries(
      this.#deps.plugins.map(({ id, version }) => [`plugins.host_volume.${id}.version`, version]),
    );
  }

  /** Makes the volumes from before the agent stopped available again. */
  async restore(): Promise<void> {
    const { file, logger } = this.#deps;
    if (file === undefined) return;
    let problem: string | undefined;
    try {
      const stored = decodeStoredVolumes(await readRecordFile(file));
      [problem] = stored.problems;
      await this.#execute(stored.volumes.map((volume) => ({ ...volume, step: 'keep' })));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') problem = errorMessage(error);
    }
    if (problem === undefined) return;
    const copy = await keepUnreadable(file).catch((error: unknown) => `failed: ${errorMessage(error)}`);
    logger.error('failed to read volume records; fetching the volumes from the servers again', {
      file,
      error: problem,
      copy,
    });
  }

  /** Follows the servers until the signal aborts; never rejects. @param onChange - called when the volumes have changed */
  async run(onChange: () => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { clock, logger } = this.#deps;
    for (let index = 0; !signal.aborted; ) {
      let pauseMs = MIN_POLL_INTERVAL_MS;
      try {
        index = await this.#poll(index, onChange, signal);
        this.#backoff.reset();
      } catch (error) {
        if (signal.aborted) return;
        pauseMs = this.#backoff.next();
        logger[levelOfFailure(error)]('failed to update volumes', {
          error: errorMessage(error),
          retry_ms: Math.round(pauseMs),
        });
      }
      await sleep(clock, pauseMs, { signal }).catch(() => undefined);
    }
  }

  async #poll(minIndex: number, onChange: () => void, signal: AbortSignal): Promise<number> {
    const { caller, identity, link } = this.#deps;
    const query = { minIndex, maxWaitMs: this.#lacksVolume ? MAX_WAIT_AFTER_FAILURE_MS : MAX_WAIT_MS };
    const { index, volumes } = await caller.poll((server, options) => link.volumes(server, identity, query, options), {
      signal,
    });
    const outcome = (): unknown => [this.#volumes, this.#missing];
    const before = outcome();
    const reports = await this.#execute(volumes);
    await this.#save(volumes);
    if (!isDeepStrictEqual(before, outcome())) onChange();
    if (reports.length > 0) {
      await caller.call((server) => link.updateVolumes(server, identity, reports, { signal }), { signal });
    }
    // A query with index 0 returns at once instead of waiting.
    return Math.max(1, index);
  }

  /** @returns reports on the work that the servers wait for */
  async #execute(volumes: readonly StoredVolume[]): Promise<readonly VolumeReport[]> {
    const offered = new Map<string, HostVolume>();
    const reports: VolumeReport[] = [];
    const missing: string[] = [];
    for (const volume of volumes) {
      const { id, name, namespace, requestedCapabilities, step } = volume;
      let report: VolumeReport = { id, step, problem: '', hostPath: volume.hostPath, capacityBytes: 0 };
      try {
        const isKnown = step === 'keep' && this.#volumes[name]?.created?.id === id;
        if (!isKnown) report = { ...report, ...(await this.#do(volume)) };
        if (!isKnown && step !== 'delete') await this.#deps.holds.load(report.hostPath);
        const created = { id, namespace, requestedCapabilities: distinctCapabilities(requestedCapabilities) };
        if (step !== 'delete') offered.set(name, { path: report.hostPath, readOnly: false, created });
      } catch (error) {
        report = { ...report, problem: errorMessage(error) };
        if (step === 'keep' && (await isMissing(this.#pathOf(volume)))) missing.push(name);
        this.#deps.logger.warn(`failed to ${step} volume`, { volume_id: id, error: report.problem });
      }
      if (step !== 'keep' && volume.problem === '') reports.push(report);
    }
    for (const { created, path } of Object.values(this.#volumes)) {
      if (volumes.some(({ id }) => id === created?.id)) continue;
      this.#deps.logger.warn('the servers no longer have a volume; its data is kept', { volume_id: created?.id, path });
    }
    this.#volumes = Object.fromEntries(offered);
    this.#missing = missing;
    this.#lacksVolume = volumes.some(({ name, step }) => step === 'keep' && !offered.has(name));
    return reports;
  }

  async #do(volume: StoredVolume): Promise<Partial<VolumeReport>> {
    const { pluginId, hostPath, name, step } = volume;
    await requireMounts(hostPath);
    if (pluginId === '') {
      const found = await stat(hostPath).catch((error: NodeJS.ErrnoException) => {
        const reason = error.code === 'ENOENT' ? 'no such file or directory' : error.message;
        throw new Error(`could not verify host path for "${name}": stat ${hostPath}: ${reason}`);
      });
      if (!found.isDirectory())
        throw new Error(`could not verify host path for "${name}": ${hostPath} is not a directory`);
      return {};
    }
    const plugin = this.#deps.plugins.find(({ id }) => id === pluginId);
    if (plugin === undefined) throw new Error(`this node has no volume plugin "${pluginId}"`);
    if (step !== 'delete') return this.#create(volume, plugin);
    await plugin.delete(volume);
    return {};
  }

  async #create(volume: StoredVolume, plugin: VolumePlugin): Promise<Partial<VolumeReport>> {
    const { hostPath, step } = volume;
    const path = plugin.pathOf(volume);
    // A volume has a host path once it has been created. An update has the step `create` too.
    if (hostPath !== '' && (await isMissing(path)) === true)
      throw new Error(`the directory ${path} is missing; put it back, or create it to continue without its data`);
    const created = await plugin.create(volume);
    // Jobs wait for the name, so the volume must not be offered before it has the data of its predecessor.
    if (hostPath === '' && Object.hasOwn(volume.parameters, ORIGIN_PARAMETER)) await this.#deps.holds.hold(path);
    if (step === 'create') await this.#flush(created.hostPath);
    return created;
  }

  #pathOf(volume: StoredVolume): string {
    return this.#deps.plugins.find(({ id }) => id === volume.pluginId)?.pathOf(volume) ?? volume.hostPath;
  }

  /** A plugin that finds its files after a power cut takes them for complete. */
  async #flush(path: string): Promise<void> {
    try {
      await requireMounts(path);
      await flushTree(path);
    } catch (error) {
      // A volume may belong to a user whose files the agent cannot open.
      this.#deps.logger.warn('failed to flush new volume', { path, error: errorMessage(error) });
    }
  }

  async #save(volumes: readonly StoredVolume[]): Promise<void> {
    const { file } = this.#deps;
    if (file === undefined) return;
    const kept = volumes.filter(({ name }) => Object.hasOwn(this.#volumes, name));
    await makeDirectoryDurably(dirname(file));
    await replaceFile(file, JSON.stringify(kept));
  }
}

/** Decodes a node's list of volumes. An unreadable entry does not affect the others. */
function decodeStoredVolumes(value: unknown): {
  readonly volumes: readonly StoredVolume[];
  readonly problems: readonly string[];
} {
  if (!Array.isArray(value)) return { volumes: [], problems: ['it is not a list of volumes'] };
  const volumes: StoredVolume[] = [];
  const problems: string[] = [];
  for (const [at, entry] of value.entries()) {
    try {
      volumes.push(decodeStored(STORED_VOLUME, entry, { name: `volumes[${at}]`, required: REQUIRED }));
    } catch (error) {
      problems.push(errorMessage(error));
    }
  }
  return { volumes, problems };
}
