import { MIB } from '@steppe/values/internal';
import { createTarPacker, type TarPackController } from 'modern-tar';
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';
import { linkText, readEntry, relativeName, type FileTree } from './file-tree.js';

/** Nodes replace it with the time of unpacking. */
const NO_TIME = new Date(0);
/** Files are compressed twice, to learn their digest and to send them. */
const GZIP_LEVEL = 2;
const GZIP_OS_OFFSET = 9;
const GZIP_OS_UNKNOWN = 255;

/** Streams a gzipped tar archive that depends only on the names, contents and executable bits of the entries. */
export async function* packTree(tree: FileTree): AsyncGenerator<Uint8Array> {
  const { readable, controller } = createTarPacker();
  writeEntries(tree, controller).catch((error: unknown) => controller.error(error));
  // An error destroys the last stream, and so reaches the loop.
  const gzip: AsyncIterable<Buffer> = pipeline(
    batch(readable),
    createGzip({ level: GZIP_LEVEL, chunkSize: MIB / 4 }),
    () => undefined,
  );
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
    const header = { name, type: entry.type, size: 0, mode: 0o755, uid: 0, gid: 0, mtime: NO_TIME };
    if (entry.type !== 'file') {
      const own = entry.type === 'symlink' ? { linkname: linkText(entry) } : { name: `${name}/` };
      await archive.add({ ...header, ...own }).close();
      continue;
    }
    const mode = entry.isExecutable ? 0o755 : 0o644;
    const body = archive.add({ ...header, mode, size: entry.size }).getWriter();
    const content: Chunks =
      entry.size <= MIB || entry.content !== undefined
        ? [readEntry(entry)]
        : createReadStream(entry.path, { highWaterMark: MIB });
    let size = 0;
    for await (const chunk of content) {
      size += chunk.length;
      if (size <= entry.size) await body.write(chunk);
    }
    if (size !== entry.size) throw new Error(`${entry.path} has changed while it was packed`);
    await body.close();
  }
  archive.finalize();
}

type Chunks = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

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
