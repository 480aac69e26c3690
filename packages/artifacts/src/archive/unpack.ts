import { displayPath, readTarEntries } from '@steppe/runtime/internal';
import { createWriteStream } from 'node:fs';
import { basename } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { DownloadLimits } from '../download/download-request.js';
import type { ArchiveKind } from './archive-kind.js';
import { decompressFile } from './decompress.js';
import { UnpackLimits } from './unpack-limits.js';
import { UnpackedTree } from './unpacked-tree.js';
import { readZipEntries } from './zip-entries.js';

export interface UnpackOptions extends DownloadLimits {
  /** For entries with the time 0, in Unix seconds. */
  readonly defaultMtime?: number;
}

/**
 * Unpacks a tar or zip archive into an empty directory. Modes and times are kept, except for setuid and setgid bits. Entries
 * and links that lead out of the directory are refused, and so are devices.
 */
export async function unpackArchive(
  path: string,
  kind: ArchiveKind,
  directory: string,
  { defaultMtime = 0, ...limits }: UnpackOptions,
): Promise<void> {
  // The limit holds both for the tar stream, with its headers, and for the files, with their holes.
  const counted = new UnpackLimits(limits);
  const entries = kind.container === 'zip' ? readZipEntries(path) : readTarEntries(readContent(path, kind, limits));
  const tree = new UnpackedTree(directory, counted);
  for await (const entry of entries) {
    if (entry.type === 'special') throw new Error(`entry is a device or a pipe: ${displayPath(entry.name)}`);
    if (entry.type === 'unchanged') throw new Error(`entry has no content: ${displayPath(entry.name)}`);
    if (entry.type !== 'directory') counted.addFile(`${kind.container} archive`);
    if (entry.type === 'file') counted.addBytes(entry.size);
    await tree.add(entry.mtime === 0 ? { ...entry, mtime: defaultMtime } : entry);
  }
  if (counted.files === 0) throw new Error(`empty archive: ${basename(path)}`);
  tree.finish();
}

/** Decompresses a single file. */
export async function unpackFile(
  path: string,
  kind: ArchiveKind,
  target: string,
  limits: DownloadLimits,
): Promise<void> {
  await pipeline(readContent(path, kind, limits), createWriteStream(target));
}

const readContent = (path: string, { compression }: ArchiveKind, limits: DownloadLimits): AsyncGenerator<Buffer> =>
  new UnpackLimits(limits).meter(decompressFile(path, compression === undefined ? [] : [compression]));
