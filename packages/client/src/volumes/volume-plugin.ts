import type { StoredVolume } from '@steppe/domain';

/** Creates and deletes volumes of one kind on this node. Both actions must be idempotent. */
export interface VolumePlugin {
  readonly id: string;
  readonly version: string;
  /** Where `create` would put the volume. */
  pathOf(volume: StoredVolume): string;
  create(volume: StoredVolume): Promise<{ readonly hostPath: string; readonly capacityBytes: number }>;
  /** Deletes the volume with its content. */
  delete(volume: StoredVolume): Promise<void>;
}
