import { mountOf, parseMounts } from '@steppe/runtime/internal';
import { statfs } from 'node:fs/promises';
import { findNearestExisting } from '../host/nearest-existing.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';
import { readText, type TextReader } from '../host/text-reader.js';

const MEBIBYTE = 1024n * 1024n;
/** Each call to a file system that hangs keeps one of the four threads that Node.js has for all files. */
const MAX_PENDING = 2;

export interface StorageFingerprinterOptions {
  /** Directory whose file system is measured. If it does not exist, its nearest existing parent is used. */
  readonly directory: string;
  /** Mebibytes; default 0: measured. */
  readonly diskTotalMb?: number;
  /** Mebibytes; default 0: measured. Never more than the total. */
  readonly diskFreeMb?: number;
}

/**
 * `unique.storage.volume` (the device if the kernel reports it, otherwise the directory), `unique.storage.bytestotal` and
 * `unique.storage.bytesfree` (space available to unprivileged processes). The node offers the free space to tasks.
 */
export class StorageFingerprinter implements Fingerprinter {
  readonly name = 'storage';
  readonly #options: StorageFingerprinterOptions;
  readonly #read: TextReader;
  #pending = 0;

  constructor(options: StorageFingerprinterOptions, { read = readText }: { readonly read?: TextReader } = {}) {
    this.#options = options;
    this.#read = read;
  }

  async fingerprint(): Promise<Fingerprint> {
    if (this.#pending === MAX_PENDING)
      throw new Error(`the file system of ${this.#options.directory} does not respond`);
    this.#pending += 1;
    return this.#measure().finally(() => (this.#pending -= 1));
  }

  async #measure(): Promise<Fingerprint> {
    const { diskTotalMb = 0, diskFreeMb = 0 } = this.#options;
    const directory = await findNearestExisting(this.#options.directory);
    const { bsize, blocks, bavail } = await statfs(directory, { bigint: true });
    const total = diskTotalMb > 0 ? BigInt(diskTotalMb) * MEBIBYTE : blocks * bsize;
    const measuredFree = diskFreeMb > 0 ? BigInt(diskFreeMb) * MEBIBYTE : bavail * bsize;
    const free = measuredFree < total ? measuredFree : total;
    return {
      attributes: {
        'unique.storage.volume': (await this.#findDevice(directory)) ?? directory,
        'unique.storage.bytestotal': `${total}`,
        'unique.storage.bytesfree': `${free}`,
      },
      resources: { diskMb: Number(free / MEBIBYTE) },
    };
  }

  async #findDevice(directory: string): Promise<string | undefined> {
    try {
      return mountOf(directory, parseMounts(await this.#read('/proc/self/mounts')))?.device;
    } catch {
      // Only Linux has a mount table.
      return undefined;
    }
  }
}
