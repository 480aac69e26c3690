import { FairSemaphore } from '@steppe/runtime/internal';
import { csiVolumeKey, type CsiVolumeRow } from '@steppe/state/internal';
import type { CsiVolumeKey } from './volume-status.js';

/** Serializes the requests that the leader handles. A name is always locked after its volume. */
export class VolumeLocks {
  readonly #volumes = new FairSemaphore([Infinity, 1]);
  readonly #names = new FairSemaphore([Infinity, 1]);

  /** The signal only ends the wait: once a plugin has been called, its result must be stored. */
  volume<T>({ namespace, id }: CsiVolumeKey, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
    return this.#volumes.run([csiVolumeKey(namespace, id)], work, signal);
  }

  /** For creating and deleting storage, whose names span namespaces. */
  name<T>(
    { pluginId, name }: Pick<CsiVolumeRow, 'pluginId' | 'name'>,
    signal: AbortSignal,
    work: () => Promise<T>,
  ): Promise<T> {
    return this.#names.run([`${pluginId}/${name}`], work, signal);
  }
}
