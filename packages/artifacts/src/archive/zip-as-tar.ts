import type { TarHeader } from 'modern-tar';
import { createTarPacker } from 'modern-tar';
import { buffer } from 'node:stream/consumers';
import { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { Entry, ZipFile } from 'yauzl';
import yauzl from 'yauzl';

const FILE_TYPE = 0o170000;
const LINK = 0o120000;
const DIRECTORY = 0o040000;
const REGULAR = 0o100000;
/** Upper bound for a symlink target. */
const MAX_LINK_BYTES = 4_096;

/** Reads a zip archive as a tar archive, so that both are unpacked with the same precautions. */
export async function zipAsTar(path: string): Promise<Readable> {
  const zip = await yauzl.openPromise(path, { autoClose: false });
  const { readable, controller } = createTarPacker();
  void copyEntries(zip, controller)
    .catch((error: Error) => controller.error(refusal(error)))
    .finally(() => zip.close());
  return Readable.fromWeb(readable as Parameters<typeof Readable.fromWeb>[0]);
}

type TarPacker = ReturnType<typeof createTarPacker>['controller'];

async function copyEntries(zip: ZipFile, tar: TarPacker): Promise<void> {
  for await (const entry of zip.eachEntry()) {
    const header = await headerOf(zip, entry);
    const body = tar.add(header);
    if (header.type === 'file') await pipeline(await zip.openReadStreamPromise(entry), Writable.fromWeb(body));
    else await body.close();
  }
  tar.finalize();
}

async function headerOf(zip: ZipFile, entry: Entry): Promise<TarHeader> {
  const { fileName, uncompressedSize } = entry;
  const attributes = entry.externalFileAttributes >>> 16;
  const common = { name: fileName, mtime: entry.getLastModDate(), size: 0 };
  const mode = attributes & 0o777;
  const type = attributes & FILE_TYPE;
  if (fileName.endsWith('/') || type === DIRECTORY) return { ...common, type: 'directory', mode: mode || 0o755 };
  if (type === LINK && uncompressedSize <= MAX_LINK_BYTES) {
    const target = await buffer(await zip.openReadStreamPromise(entry));
    return { ...common, type: 'symlink', linkname: target.toString() };
  }
  if (type !== 0 && type !== REGULAR) throw new Error(`entry is a device or a pipe: ${fileName}`);
  return { ...common, type: 'file', mode: mode || 0o644, size: uncompressedSize };
}

/** The library validates entry names before this code sees them. */
const refusal = (error: Error): Error =>
  new Error(error.message.replace(/^invalid relative path: /, "entry contains '..': "), { cause: error });
