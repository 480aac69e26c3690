import { createTarPacker, type TarPackController } from 'modern-tar';
import { createReadStream, readFileSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { crc32, createGzip } from 'node:zlib';
import { MIB } from '../format/bytes.js';
import { linkText, relativeName, type FileTree } from './file-tree.js';

const EPOCH_MS = Date.UTC(2000, 0);
const GZIP_OS_OFFSET = 9;
const GZIP_OS_UNKNOWN = 255;

/** Streams a gzipped tar archive that depends only on the names, contents and executable bits of the entries. */
export async function* packTree(tree: FileTree): AsyncGenerator<Uint8Array> {
  const { readable, controller } = createTarPacker();
  writeEntries(tree, controller).catch((error: unknown) => controller.error(error));
  // An error destroys the last stream, and so reaches the loop.
  const gzip: AsyncIterable<Buffer> = pipeline(batch(readable), createGzip({ chunkSize: MIB / 4 }), () => undefined);
  let isFirst = true;
  for await (const chunk of gzip) {
    if (isFirst) chunk[GZIP_OS_OFFSET] = GZIP_OS_UNKNOWN;
    isFirst = false;
    yield chunk;
  }
}

async function writeEntries({ root, entries }: FileTree, archive: TarPackController): Promise<void> {
  for (const entry of entries.toSorted((a, b) => (a.path < b.path ? -1 : 1))) {
    const name = relativeName(root, entry.path);
    const header = { name, type: entry.type, size: 0, mode: 0o755, uid: 0, gid: 0, mtime: new Date(EPOCH_MS) };
    if (entry.type !== 'file') {
      const own = entry.type === 'symlink' ? { linkname: linkText(entry) } : { name: `${name}/` };
      await archive.add({ ...header, ...own }).close();
      continue;
    }
    const small = entry.size <= MIB ? [readFileSync(entry.path)] : undefined;
    const read = (): Chunks => small ?? createReadStream(entry.path, { highWaterMark: MIB });
    const mode = entry.isExecutable ? 0o755 : 0o644;
    const body = archive.add({ ...header, mode, ...(await measure(read())) }).getWriter();
    for await (const chunk of read()) await body.write(chunk);
    await body.close();
  }
  archive.finalize();
}

type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** The time is derived from the content. Web servers build ETags from size and time, so a fixed one would hide changes. */
async function measure(content: Chunks): Promise<{ readonly size: number; readonly mtime: Date }> {
  let size = 0;
  let checksum = 0;
  for await (const chunk of content) {
    size += chunk.length;
    checksum = crc32(chunk, checksum);
  }
  return { size, mtime: new Date(EPOCH_MS + (checksum >>> 3) * 1_000) };
}

/** Each write to zlib is a round trip to the thread pool, which costs more than compressing a small file. */
async function* batch(chunks: Chunks): AsyncGenerator<Uint8Array> {
  const pending: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of chunks) {
    pending.push(chunk);
    size += chunk.length;
    if (size < MIB) continue;
    yield Buffer.concat(pending.splice(0));
    size = 0;
  }
  yield Buffer.concat(pending);
}
