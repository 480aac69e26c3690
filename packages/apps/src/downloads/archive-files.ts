import { createTarDecoder } from 'modern-tar';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createGunzip } from 'node:zlib';
import { isWithin, type TreeEntry } from '../uploads/file-tree.js';

/**
 * Reads a gzipped tar archive into memory, where modes and names survive on every system.
 * @param directory - takes the place of its top directory
 */
export async function readArchive(
  archive: Uint8Array,
  directory: string,
  isWanted: (name: string) => boolean = () => true,
): Promise<readonly TreeEntry[]> {
  const entries = new Map<string, TreeEntry>();
  const tar = pipeline(Readable.from([archive]), createGunzip({ chunkSize: 2 ** 20 }), () => undefined);
  for await (const { header, body } of ReadableStream.from<Uint8Array>(tar).pipeThrough(createTarDecoder())) {
    const name = header.name.split('/').slice(1).join('/');
    const path = join(directory, name);
    const target = join(path, '..', header.linkname ?? '');
    const isTaken = isWanted(name) && isWithin(directory, path) && isWithin(directory, target);
    if (isTaken && header.type === 'file') {
      const isExecutable = ((header.mode ?? 0) & 0o100) !== 0;
      entries.set(path, { type: 'file', path, size: header.size, isExecutable, content: await buffer(body) });
    } else await body.cancel();
    if (isTaken && header.type === 'symlink') entries.set(path, { type: 'symlink', path, target });
  }
  return [...entries.values()];
}
