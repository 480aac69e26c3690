import { unpackTar, type TarHeader } from 'modern-tar';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { workstationError } from '../errors.js';
import { isWithin, type TreeEntry } from '../uploads/file-tree.js';

/** The limit for unpacked data, because a small archive can unpack to any size. Node.js takes about 200 MiB. */
const MAX_BYTES = 2 ** 30;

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
  const nameOf = ({ name }: TarHeader): string => name.split('/').slice(1).join('/');
  const filter = (header: TarHeader): boolean => isWanted(nameOf(header));
  for (const { header, data = new Uint8Array() } of await unpackTar(ReadableStream.from(bounded(tar)), { filter })) {
    const { type, linkname = '', mode = 0 } = header;
    const path = join(directory, nameOf(header));
    const target = join(path, '..', linkname);
    if (!isWithin(directory, path) || !isWithin(directory, target)) continue;
    const content = Buffer.from(data.buffer, data.byteOffset, data.length);
    if (type === 'file')
      entries.set(path, { type, path, size: data.length, isExecutable: (mode & 0o100) !== 0, content });
    if (type === 'symlink') entries.set(path, { type, path, target });
  }
  return [...entries.values()];
}

async function* bounded(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let size = 0;
  for await (const chunk of chunks) {
    size += chunk.length;
    if (size > MAX_BYTES)
      throw workstationError('APP_DOWNLOAD_FAILED', 'A downloaded archive unpacks to more than 1 GiB.');
    yield chunk;
  }
}
