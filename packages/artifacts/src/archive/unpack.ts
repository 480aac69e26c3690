import { unpackTar } from 'modern-tar/fs';
import type { TarHeader } from 'modern-tar';
import { createWriteStream } from 'node:fs';
import { basename, isAbsolute } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { DownloadLimits } from '../download/download-request.js';
import type { ArchiveKind } from './archive-kind.js';
import { decompress } from './decompress.js';
import { UnpackLimits } from './unpack-limits.js';
import { zipAsTar } from './zip-as-tar.js';

/** Entry types that create no file, such as extended headers. */
const NO_FILES: ReadonlySet<string> = new Set(['directory', 'pax-header', 'pax-global-header']);
const SPECIAL: ReadonlySet<string> = new Set(['character-device', 'block-device', 'fifo']);

/**
 * Unpacks a tar or zip archive into an empty directory. Modes and times are kept, except for setuid and setgid bits. Entries
 * and links that lead out of the directory are refused, and so are devices.
 */
export async function unpackArchive(
  path: string,
  { container, compression }: ArchiveKind,
  directory: string,
  limits: DownloadLimits,
): Promise<void> {
  const counted = new UnpackLimits(limits);
  const check = (header: TarHeader): boolean => {
    refuse(header);
    if (!NO_FILES.has(header.type ?? 'file')) counted.addFile(`${container} archive`);
    return true;
  };
  const tar: Readable = container === 'zip' ? await zipAsTar(path) : decompress(path, compression);
  await pipeline(tar, counted.meter(), unpackTar(directory, { filter: check, strict: true }));
  if (counted.files === 0) throw new Error(`empty archive: ${basename(path)}`);
}

/** Decompresses a single file. */
export async function unpackFile(
  path: string,
  { compression }: ArchiveKind,
  target: string,
  limits: DownloadLimits,
): Promise<void> {
  await pipeline(decompress(path, compression), new UnpackLimits(limits).meter(), createWriteStream(target));
}

function refuse({ name, type = 'file', linkname = '' }: TarHeader): void {
  if (name.split('/').includes('..')) throw new Error(`entry contains '..': ${name}`);
  if (SPECIAL.has(type)) throw new Error(`entry is a device or a pipe: ${name}`);
  // Such a link would point into the staging directory, which exists only while the archive is unpacked.
  if (type === 'symlink' && isAbsolute(linkname)) {
    throw new Error(`artifact includes symlink that resolves outside of sandbox: ${name}`);
  }
}
