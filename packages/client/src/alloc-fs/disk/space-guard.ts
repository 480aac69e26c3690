import { statfsSync, type StatsFs } from 'node:fs';
import { clientError } from '../../errors.js';
import type { Directory } from '../directory.js';

const MAX_ENTRIES = 10_000_000;
/** A transfer leaves this share of the space and of the inodes free, or the amounts below if they are smaller. */
const RESERVED_SHARE = 0.05;
const RESERVED_BYTES = 1024 ** 3;
const RESERVED_INODES = 100_000;
const CHECK_INTERVAL_BYTES = 16 * 1024 * 1024;
const ENTRY_BYTES = 4096;

type Space = Pick<StatsFs, 'bsize' | 'blocks' | 'bavail' | 'files' | 'ffree'>;

/** Keeps another node from filling this one's disk. The `size` of an ephemeral disk is not a quota. */
export class SpaceGuard {
  readonly #read: () => Space;
  #entries = 0;
  #uncheckedBytes = 0;

  constructor(read: () => Space) {
    this.#read = read;
  }

  static of(directory: Directory): SpaceGuard {
    return new SpaceGuard(() => statfsSync(directory.pinnedPath));
  }

  /** @throws CLIENT_DISK_REJECTED */
  addEntry(): void {
    this.#entries += 1;
    if (this.#entries > MAX_ENTRIES) throw rejected(`it has more than ${MAX_ENTRIES} entries`);
    this.addBytes(ENTRY_BYTES);
  }

  /** @throws CLIENT_DISK_REJECTED */
  addBytes(bytes: number): void {
    // A write between two holes takes a whole block.
    this.#uncheckedBytes += Math.max(bytes, ENTRY_BYTES);
    if (this.#uncheckedBytes < CHECK_INTERVAL_BYTES) return;
    this.#uncheckedBytes = 0;
    const { bsize, blocks, bavail, files, ffree } = this.#read();
    if (bavail * bsize < Math.min(RESERVED_BYTES, blocks * bsize * RESERVED_SHARE)) {
      throw rejected('this node does not have enough free disk space for it');
    }
    if (ffree < Math.min(RESERVED_INODES, files * RESERVED_SHARE)) {
      throw rejected('this node does not have enough free inodes for it');
    }
  }
}

const rejected = (reason: string): Error => clientError({ code: 'CLIENT_DISK_REJECTED' }, reason);
