import { openRegular, using } from '@steppe/client/files';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import type { ArchiveKind } from '../archive/archive-kind.js';
import { archiveKind, unpackedName } from '../archive/archive-kind.js';
import { unpackArchive, unpackFile } from '../archive/unpack.js';
import type { Checksum } from '../checksum/checksum.js';
import { assertSame, findChecksum, hasChecksum, parseChecksum } from '../checksum/checksum.js';
import type { DownloadLimits, DownloadRequest } from '../download/download-request.js';
import { openDestination } from '../files/open-destination.js';
import { downloadFile, downloadText } from '../http/http-download.js';
import type { HttpRequest } from '../http/http-get.js';
import { netrcCredentials } from '../http/netrc.js';
import { signRequest } from '../s3/sign-request.js';
import type { ArtifactSource } from '../source/artifact-source.js';
import { fileNameOf } from '../source/artifact-source.js';

const MAX_LIST_BYTES = 10 * 1024 * 1024;

/** Directories for one download. */
export interface WorkDirs {
  /** For intermediate files. */
  readonly work: string;
  /** An empty directory for the result. */
  readonly files: string;
}

/**
 * Downloads a file, checks it, and unpacks it if it is an archive.
 * @returns whether there was anything to do: `false` if the destination already has the file
 */
export async function fetchFile(
  source: ArtifactSource,
  request: DownloadRequest,
  { work, files }: WorkDirs,
): Promise<boolean> {
  const { limits } = request;
  const isS3 = source.kind === 's3';
  const http: HttpRequest = {
    url: source.url,
    headers: isS3 ? await signRequest(source, process.env) : request.headers,
    insecure: request.insecure,
    credentials: isS3 ? () => undefined : netrcCredentials,
  };
  const name = fileNameOf(source);
  const checksum = await wantedChecksum(source.options['checksum'], name, http);
  const kind = archiveKind(name, source.options['archive']);
  if (checksum !== undefined && kind === undefined && (await isPresent(name, request, checksum))) return false;

  const packed = join(work, 'download');
  const timeoutMs = isS3 ? limits.s3TimeoutMs : limits.httpReadTimeoutMs;
  const sum = await downloadFile(packed, { ...http, hash: checksum?.type, timeoutMs, maxBytes: limits.httpMaxBytes });
  if (checksum !== undefined) assertSame(checksum, sum, name);
  await unpack({ packed, name, kind }, files, limits);
  return true;
}

async function wantedChecksum(option: string | undefined, name: string, http: HttpRequest) {
  if (option === undefined) return undefined;
  if (!option.startsWith('file:')) return parseChecksum(option);
  const address = option.slice('file:'.length);
  if (!/^https?:/.test(address) || !URL.canParse(address)) throw new Error('the checksum file must be a URL');
  const url = new URL(address);
  // The headers are meant for the server of the artifact.
  const headers = url.host === http.url.host ? http.headers : {};
  return findChecksum(await downloadText({ ...http, url, headers }, MAX_LIST_BYTES), name);
}

/** Whether the destination already has the file. */
async function isPresent(
  name: string,
  { destination, isFile, limits }: DownloadRequest,
  checksum: Checksum,
): Promise<boolean> {
  const path = isFile ? destination.path : [...destination.path, name];
  try {
    const parent = openDestination({ root: destination.root, path: path.slice(0, -1) });
    const file = using(parent, () => parent.entry(path.at(-1) ?? ''));
    return await using(file, async () => {
      const { size } = file.stats;
      if (size === 0 || size > limits.httpMaxBytes) return false;
      return hasChecksum((await openRegular(file)).createReadStream({ end: size - 1 }), checksum);
    });
  } catch {
    // Placing the download replaces the entry, or reports why it cannot.
    return false;
  }
}

interface DownloadedFile {
  readonly packed: string;
  readonly name: string;
  readonly kind: ArchiveKind | undefined;
}

async function unpack(
  { packed, name, kind }: DownloadedFile,
  directory: string,
  limits: DownloadLimits,
): Promise<void> {
  if (kind === undefined) renameSync(packed, join(directory, name));
  else if (kind.container === 'file') await unpackFile(packed, kind, join(directory, unpackedName(name)), limits);
  else await unpackArchive(packed, kind, directory, limits);
}
