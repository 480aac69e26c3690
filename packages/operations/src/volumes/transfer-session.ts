import type { VolumeSession } from '@steppe/apps/internal';
import type { Chunks } from '../backups/restic-process.js';

/** The session of a command that restores or moves volumes. */
export interface TransferSession extends VolumeSession {
  /** Shows the progress of a transfer, and passes its bytes on. */
  readonly track: (label: string, chunks: Chunks) => Chunks;
}
