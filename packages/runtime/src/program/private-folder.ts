import { lstatSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';

/** Operating systems limit the length of socket paths. */
const MAX_PATH_BYTES = 100;

/** Creates a directory that only this user can open. @throws if other users have access */
export function makePrivateFolder(directory: string): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const found = lstatSync(directory);
  if (found.isDirectory() && found.uid === process.getuid?.() && (found.mode & 0o077) === 0) return;
  throw new Error(`${directory} is accessible to other users: make this user its owner, and set its mode to 700`);
}

/**
 * Paths of the sockets in a directory. If they are too long, the directory is kept open and they are resolved through its
 * file descriptor.
 */
export class SocketFolder {
  readonly #directory: string;
  #descriptor: number | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  pathOf(name: string): string {
    const path = join(this.#directory, name);
    if (Buffer.byteLength(path) <= MAX_PATH_BYTES || process.platform !== 'linux') return path;
    this.#descriptor ??= openSync(this.#directory, 'r');
    return `/proc/self/fd/${this.#descriptor}/${name}`;
  }
}
