import { lstatSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';

/** Operating systems limit the length of socket paths. */
const MAX_PATH_BYTES = 100;

/** Creates a folder that only this user can open. @throws if other users have access */
export function makePrivateFolder(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const found = lstatSync(folder);
  if (found.isDirectory() && found.uid === process.getuid?.() && (found.mode & 0o077) === 0) return;
  throw new Error(`${folder} is accessible to other users: make this user its owner, and set its mode to 700`);
}

/**
 * Paths of the sockets in a folder. If they are too long, the folder is kept open and they are resolved through its
 * file descriptor.
 */
export class SocketFolder {
  readonly #folder: string;
  #descriptor: number | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  pathOf(name: string): string {
    const path = join(this.#folder, name);
    if (Buffer.byteLength(path) <= MAX_PATH_BYTES || process.platform !== 'linux') return path;
    this.#descriptor ??= openSync(this.#folder, 'r');
    return `/proc/self/fd/${this.#descriptor}/${name}`;
  }
}
