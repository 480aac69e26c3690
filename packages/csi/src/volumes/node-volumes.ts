import type { CsiHost } from '@steppe/client/internal';
import {
  isPermanentCsiFailure,
  type CsiClaimReply,
  type CsiReply,
  type CsiRequests,
} from '@steppe/domain/csi/internal';
import { Backoff, sleep, type Clock, type Logger, type Timer } from '@steppe/runtime';
import { abortable, backoffMs, withDeadline, withSignals } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isAtOrBelow, mayBelongTo, targetPath, volumeName } from '../files/paths.js';
import { CsiCallError } from '../plugin-client/call-error.js';
import { NodeVolume, type NodeVolumeDeps, type PublishOrder } from './node-volume.js';
import type { Use, VolumeKey } from './volume-record.js';

export interface NodeVolumesDeps extends NodeVolumeDeps {
  readonly host: Pick<CsiHost, 'claim' | 'allocationPhase'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface MountRequest extends VolumeKey {
  /** The label of the group's `volume` block. */
  readonly label: string;
  readonly use: Use;
}

interface MountOptions {
  readonly signal: AbortSignal;
  readonly onWait: (reason: string) => void;
  readonly onOtherOptions?: PublishOrder['onOtherOptions'];
}

/** The volumes that a stopping plugin waits for. */
interface ReleaseScope {
  readonly pluginId: string;
  /** The plugin's own allocation. */
  readonly except: string;
}

interface Entry {
  readonly volume: NodeVolume;
  /** The operations in progress. They need the epoch, so they keep an entry that has no record. */
  holders: number;
  /** Aborted and replaced when a plugin changes or a release ends, which cuts backoffs short. */
  changed: AbortController;
  releaseFailure: { readonly count: number; readonly message: string } | undefined;
}

const MOUNT_BACKOFF = { baseMs: 100, maxMs: 5_000 };
/** The leader holds each claim until something changes, so a long delay would only miss that. */
const MAX_CLAIM_DELAY_MS = 500;
const RELEASE_BACKOFF = { baseMs: 250, maxMs: 30_000 };
/** How long the calls for a mount may keep failing. */
const RETRY_LIMIT_MS = 300_000;
const SLOW_CALL_MS = 5_000;
const CONFIRM_WAIT_MS = 3_000;
const RECONCILE_INTERVAL_MS = 30_000;
/** A broken plugin must not delay its own replacement. */
const MAX_AWAITED_FAILURES = 4;

/** Mounts and releases the CSI volumes of a node. Different volumes never wait for each other. */
export class NodeVolumes {
  readonly #deps: NodeVolumesDeps;
  readonly #entries = new Map<string, Entry>();
  readonly #lifetime = new AbortController();
  #ticker: Timer | undefined;

  constructor(deps: NodeVolumesDeps) {
    this.#deps = deps;
  }

  async restore(): Promise<void> {
    const { clock, store } = this.#deps;
    for (const record of await store.load()) this.#entry(record).volume.record = record;
    this.#ticker = clock.setTicker(RECONCILE_INTERVAL_MS, () => {
      for (const entry of this.#entries.values()) this.#reconcile(entry);
    });
  }

  /**
   * Needs neither server nor plugin if the mount exists. Whatever the outcome, {@link release} undoes it.
   * @returns the verified mountpoint
   */
  mount(request: MountRequest, options: MountOptions): Promise<string> {
    return withSignals([options.signal, this.#lifetime.signal], (signal) =>
      this.#hold(request, (entry) => this.#mount(entry, request, { ...options, signal })),
    );
  }

  /** See {@link NodeVolume.watch}. */
  watch(request: MountRequest, onLost: () => void): () => void {
    const entry = this.#entries.get(volumeName(request));
    if (entry === undefined) return () => undefined;
    const unwatch = entry.volume.watch(request.use, onLost);
    this.#reconcile(entry);
    return unwatch;
  }

  /** Unmounts the volumes of these allocations in the background, however long that takes. */
  release(allocIds: readonly string[]): void {
    for (const entry of this.#entries.values()) this.#releaseUses(entry, (id) => allocIds.includes(id));
  }

  handlePluginChange(pluginId: string): void {
    for (const entry of this.#entries.values()) {
      if ((entry.volume.record?.pluginId ?? pluginId) !== pluginId) continue;
      wake(entry);
      this.#reconcile(entry);
    }
  }

  isReleaseDue(scope: ReleaseScope): boolean {
    return [...this.#entries.values()].some((entry) => this.#isReleaseDue(entry, scope));
  }

  /** Resolves when the volumes of stopping allocations are released or keep failing, or when the signal aborts. */
  async waitForReleases(signal: AbortSignal, scope?: ReleaseScope): Promise<void> {
    for (const entry of this.#entries.values()) await this.#waitForRelease(entry, signal, scope);
  }

  confirmRelease(key: VolumeKey, signal: AbortSignal): Promise<CsiReply<'ConfirmRelease'>> {
    return this.#hold(key, async (entry) => {
      const deadline = { clock: this.#deps.clock, timeoutMs: CONFIRM_WAIT_MS, signals: [signal] };
      await withDeadline(deadline, (limited) => this.#waitForRelease(entry, limited));
      const problem = this.#findRemains(entry);
      if (problem === undefined) entry.volume.epoch += 1;
      return { isReleased: problem === undefined, problem: problem ?? '' };
    });
  }

  expand(request: CsiRequests['NodeExpandVolume'], signal: AbortSignal): Promise<boolean> {
    return this.#hold(request, ({ volume }) => volume.expand(request, signal));
  }

  /** Leaves the mounts as they are. */
  async stop(): Promise<void> {
    this.#ticker?.cancel();
    this.#lifetime.abort(new Error('the client is stopping'));
    await Promise.all(Array.from(this.#entries.values(), ({ volume }) => volume.settled()));
  }

  /** Each attempt claims again, because the volume may have been detached, or its secrets corrected. */
  async #mount(
    entry: Entry,
    { label, use }: MountRequest,
    { signal, onWait, onOtherOptions }: MountOptions,
  ): Promise<string> {
    const { clock } = this.#deps;
    const { volume } = entry;
    const backoff = new Backoff(MOUNT_BACKOFF);
    let giveUpAtMs: number | undefined;
    for (;;) {
      const path = await volume.findMount(use);
      signal.throwIfAborted();
      if (path !== undefined) return path;
      this.#releaseEnded(entry);
      const [{ epoch }, { changed }] = [volume, entry];
      const reply = await this.#claim(use.allocId, label, signal);
      if (reply.status === 'refused') throw new Error(reply.reason);
      let reason: string | undefined;
      try {
        reason =
          reply.status === 'granted'
            ? await this.#publish(entry, { use, grant: reply.grant, epoch, signal, onOtherOptions }, onWait)
            : reply.reason;
        giveUpAtMs = undefined;
      } catch (error) {
        giveUpAtMs ??= clock.monotonic() + RETRY_LIMIT_MS;
        const isPermanent = error instanceof CsiCallError && isPermanentCsiFailure(error.failure);
        if (isPermanent || clock.monotonic() >= giveUpAtMs) throw error;
        reason = errorMessage(error);
      }
      signal.throwIfAborted();
      if (reason === undefined) continue;
      onWait(reason);
      const delayMs = backoff.next();
      await this.#pause(
        reply.status === 'waiting' ? Math.min(delayMs, MAX_CLAIM_DELAY_MS) : delayMs,
        changed.signal,
        signal,
      );
    }
  }

  async #claim(
    allocId: string,
    volume: string,
    signal: AbortSignal,
  ): Promise<CsiClaimReply | { readonly status: 'failed'; readonly reason: string }> {
    try {
      return await this.#deps.host.claim({ allocId, volume }, signal);
    } catch (error) {
      return { status: 'failed', reason: `no server has answered the claim: ${errorMessage(error)}` };
    }
  }

  async #publish(
    entry: Entry,
    order: Omit<PublishOrder, 'onCall'>,
    onWait: MountOptions['onWait'],
  ): Promise<string | undefined> {
    let timer: Timer | undefined;
    const onCall = (method: string): void => {
      timer?.cancel();
      timer = this.#deps.clock.setTimer(SLOW_CALL_MS, () => onWait(`the plugin has not answered ${method} yet`));
    };
    onCall('an earlier call');
    try {
      const reason = await abortable(entry.volume.publish({ ...order, onCall }), order.signal);
      return reason && withReleaseFailure(reason, entry);
    } finally {
      timer?.cancel();
    }
  }

  #reconcile(entry: Entry): void {
    this.#releaseEnded(entry);
    entry.volume.checkWatched().catch((error: unknown) => this.#warn('failed to check CSI volume', entry, error));
  }

  #releaseEnded(entry: Entry): void {
    this.#releaseUses(entry, (id) => this.#deps.host.allocationPhase(id) === 'ended');
  }

  #releaseUses({ volume }: Entry, isSelected: (allocId: string) => boolean): void {
    for (const { allocId } of volume.uses) {
      if (volume.releasing.has(allocId) || !isSelected(allocId)) continue;
      volume.releasing.add(allocId);
      void this.#hold(volume.key, (entry) => this.#release(entry, allocId));
    }
  }

  async #release(entry: Entry, allocId: string): Promise<void> {
    const { signal } = this.#lifetime;
    for (let count = 1; !signal.aborted; count += 1) {
      const { changed } = entry;
      try {
        await entry.volume.undo(allocId);
        entry.volume.releasing.delete(allocId);
        entry.releaseFailure = undefined;
        return wake(entry);
      } catch (error) {
        const message = errorMessage(error);
        if (!signal.aborted && message !== entry.releaseFailure?.message)
          this.#warn('failed to unmount CSI volume; retrying', entry, error);
        entry.releaseFailure = { count, message };
        if (count === MAX_AWAITED_FAILURES) wake(entry);
        await this.#pause(backoffMs(RELEASE_BACKOFF, count), changed.signal);
      }
    }
  }

  #isReleaseDue({ volume, releaseFailure }: Entry, scope?: ReleaseScope): boolean {
    if (scope !== undefined && scope.pluginId !== volume.record?.pluginId) return false;
    const isDue = ({ allocId }: Use): boolean =>
      volume.releasing.has(allocId)
        ? (releaseFailure?.count ?? 0) < MAX_AWAITED_FAILURES
        : allocId !== scope?.except && this.#deps.host.allocationPhase(allocId) !== 'active';
    return volume.uses.some(isDue);
  }

  async #waitForRelease(entry: Entry, signal: AbortSignal, scope?: ReleaseScope): Promise<void> {
    while (!signal.aborted && !this.#lifetime.signal.aborted && this.#isReleaseDue(entry, scope)) {
      this.#releaseEnded(entry);
      await this.#pause(RECONCILE_INTERVAL_MS, entry.changed.signal, signal);
    }
  }

  /** Why the volume must stay attached; `undefined` if nothing of it is left. */
  #findRemains(entry: Entry): string | undefined {
    const {
      key,
      uses: [use],
    } = entry.volume;
    if (use !== undefined)
      return withReleaseFailure(`allocation ${use.allocId.slice(0, 8)} has not unmounted it yet`, entry);
    const ofNamesakes = [...this.#entries.values()]
      .filter(({ volume }) => volume.key.volumeId === key.volumeId)
      .flatMap(({ volume }) => volume.uses.map((each) => targetPath(key, each)));
    const stray = this.#deps.directory
      .listMounts()
      .find(({ path }) => mayBelongTo(key, path) && !ofNamesakes.some((target) => isAtOrBelow(target, path)));
    return stray && `the node has no record of the mount ${stray.mountpoint}: unmount it there`;
  }

  #entry(key: VolumeKey): Entry {
    const name = volumeName(key);
    const entry = this.#entries.get(name) ?? {
      volume: new NodeVolume(key, this.#deps, this.#lifetime.signal),
      holders: 0,
      changed: new AbortController(),
      releaseFailure: undefined,
    };
    this.#entries.set(name, entry);
    return entry;
  }

  async #hold<T>(key: VolumeKey, work: (entry: Entry) => Promise<T>): Promise<T> {
    const entry = this.#entry(key);
    entry.holders += 1;
    try {
      return await work(entry);
    } finally {
      entry.holders -= 1;
      if (entry.holders === 0 && entry.volume.record === undefined) this.#entries.delete(volumeName(key));
    }
  }

  /** Resolves after the delay, or as soon as a signal aborts. */
  #pause(ms: number, ...signals: readonly AbortSignal[]): Promise<void> {
    return withSignals([this.#lifetime.signal, ...signals], (signal) => sleep(this.#deps.clock, ms, { signal })).catch(
      () => undefined,
    );
  }

  #warn(message: string, { volume: { key } }: Entry, error: unknown): void {
    this.#deps.logger.warn(message, { namespace: key.namespace, volume_id: key.volumeId, error: errorMessage(error) });
  }
}

function wake(entry: Entry): void {
  entry.changed.abort();
  entry.changed = new AbortController();
}

const withReleaseFailure = (reason: string, { releaseFailure }: Entry): string =>
  releaseFailure === undefined || releaseFailure.message === reason ? reason : `${reason}: ${releaseFailure.message}`;
