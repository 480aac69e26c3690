import { packTar } from 'modern-tar/fs';
import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';

/** Keeps the name and ID of the user out of the archive, and other users out of the extracted files. */
const OWNERSHIP = { mode: 0o600, uid: 0, gid: 0, uname: '', gname: '' } as const;

export interface TarOptions {
  /** Base directory of the paths. */
  readonly directory: string;
  /** Relative paths with `/`, in archive order. */
  readonly paths: readonly string[];
  /** Directory inside the archive that contains all files. */
  readonly root: string;
  /** Archive to create; only its owner can read it. */
  readonly file: string;
}

/** Packs files as a gzipped tar archive. @throws the file system's error, for example if the archive already exists */
export async function writeTarGz({ directory, paths, root, file }: TarOptions): Promise<void> {
  const sources = paths.map(
    (path) => ({ type: 'file', source: join(directory, path), target: `${root}/${path}`, ...OWNERSHIP }) as const,
  );
  await pipeline(packTar(sources), createGzip(), createWriteStream(file, { mode: 0o600, flags: 'wx', flush: true }));
}
