import { archiveKind, type ArchiveKind } from '../archive/archive-kind.js';
import { decompressFile, type Coding } from '../archive/decompress.js';
import { UnpackLimits } from '../archive/unpack-limits.js';
import type { Checksum } from '../checksum/checksum.js';
import type { DownloadLimits } from '../download/download-request.js';
import { findAddedCodings, codingsOf } from '../http/content-encoding.js';
import { saveFile, type SavedFile } from '../http/http-download.js';

interface WantedFile {
  readonly name: string;
  /** How it is unpacked later. */
  readonly kind: ArchiveKind | undefined;
  readonly checksum: Checksum | undefined;
  readonly limits: DownloadLimits;
}

/** Undoes the `Content-Encoding` of a download, in another file if there is anything to do. */
export async function decodeDownload(
  sent: SavedFile,
  encoding: string,
  { name, kind, checksum, limits }: WantedFile,
): Promise<SavedFile> {
  const codings = codingsOf(encoding);
  const decode = async (some: readonly Coding[]): Promise<SavedFile> => {
    if (some.length === 0 || sent.size === 0) return sent;
    const content = new UnpackLimits(limits).meter(decompressFile(sent.path, some));
    return saveFile(`${sent.path}-${some.length}`, content, { hash: checksum?.type, maxBytes: limits.httpMaxBytes });
  };
  try {
    const own = kind === undefined ? compressionByName(name) : kind.compression;
    const added = await findAddedCodings(sent.path, codings, own);
    const file = await decode(added);
    const isWanted = checksum === undefined || checksum.value === file.sum;
    if (isWanted || kind !== undefined || added.length === codings.length) return file;
    // Nomad decodes whatever the name, so a job for it has the checksum of the decoded file.
    const decoded = await decode(codings);
    return decoded.sum === checksum.value ? decoded : file;
  } catch (error) {
    throw new Error(`cannot decode Content-Encoding ${encoding}: ${(error as Error).message}`, { cause: error });
  }
}

const compressionByName = (name: string): Coding | undefined =>
  name.endsWith('.br') ? 'br' : archiveKind(name, undefined)?.compression;
