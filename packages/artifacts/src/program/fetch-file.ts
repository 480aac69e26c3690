import { using } from '@steppe/client/files';
import { openRegular } from '@steppe/client/internal';
import { SystemClock } from '@steppe/runtime';
import { createReadStream, renameSync } from 'node:fs';
import { join } from 'node:path';
import { archiveKind, unpackedName, type ArchiveKind } from '../archive/archive-kind.js';
import { unpackArchive, unpackFile, type UnpackOptions } from '../archive/unpack.js';
import { assertSame, computeChecksum, findChecksum, parseChecksum, type Checksum } from '../checksum/checksum.js';
import type { DownloadRequest } from '../download/download-request.js';
import { openDestination } from '../files/open-destination.js';
import { downloadFile, downloadText } from '../http/http-download.js';
import type { HttpRequest } from '../http/http-get.js';
import { findCredentials, readNetrc } from '../http/netrc.js';
import { signRequest } from '../s3/sign-request.js';
import { fileNameOf, type ArtifactSource } from '../source/artifact-source.js';
import { CredentialHosts } from '../source/credential-hosts.js';
import { notSupported } from '../source/full-address.js';
import { decodeDownload } from './decode-download.js';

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
  const name = fileNameOf(source);
  const kind = archiveKind(name, source.options['archive']);
  const checksum = await findWantedChecksum(source, name, request);
  if (checksum !== undefined && kind === undefined && (await isPresent(name, request, checksum))) return false;

  const http = await createHttpRequest(source.url, source, request);
  const timeoutMs = isS3 ? limits.s3TimeoutMs : limits.httpReadTimeoutMs;
  const options = { hash: checksum?.type, timeoutMs, maxBytes: limits.httpMaxBytes };
  const { encoding, ...sent } = await downloadFile(join(work, 'download'), { ...http, ...options });
  // As in Nomad, S3 objects arrive as they are stored, and a job that negotiates the encoding gets what is sent.
  const isKept = isS3 || Object.keys(request.headers).some((header) => /^accept-encoding$/i.test(header));
  const file =
    encoding === undefined || isKept ? sent : await decodeDownload(sent, encoding, { name, kind, checksum, limits });
  if (checksum !== undefined) assertSame(checksum, file.sum, name);
  await unpack({ packed: file.path, name, kind }, files, limits);
  return true;
}

/** Like {@link fetchFile}, for a file that the agent has fetched from its servers. */
export async function unpackUpload(
  source: ArtifactSource,
  request: DownloadRequest,
  { files }: WorkDirs,
): Promise<void> {
  const { uploadFile: packed, limits } = request;
  if (packed === undefined) throw notSupported('upload');
  const name = fileNameOf(source);
  const checksum = await findWantedChecksum(source, name, request);
  if (checksum !== undefined)
    assertSame(checksum, await computeChecksum(createReadStream(packed), checksum.type), name);
  const unpackedFiles = limits.unpackedUploadFiles ?? limits.unpackedFiles;
  const kind = archiveKind(name, source.options['archive']);
  // A reproducible archive has no times, but web servers derive ETag and Last-Modified from them.
  const defaultMtime = new SystemClock().now() / 1_000;
  await unpack({ packed, name, kind }, files, { ...limits, unpackedFiles, defaultMtime });
}

/** The job's headers and keys are meant for the server of the artifact, and no other gets them. */
async function createHttpRequest(url: URL, source: ArtifactSource, request: DownloadRequest): Promise<HttpRequest> {
  const { headers, insecure } = request;
  const hosts = new CredentialHosts(request);
  const isS3 = source.kind === 's3';
  const common = {
    url,
    insecure,
    credentials: (target: URL) =>
      isS3 || !hosts.mayLogIn(target) ? undefined : findCredentials(readNetrc(), target.hostname, hosts.has(target)),
  };
  if (url.host !== source.url.host) return { ...common, headers: {} };
  return { ...common, headers: isS3 ? await signRequest({ ...source, url }, hosts, headers) : headers };
}

async function findWantedChecksum(source: ArtifactSource, name: string, request: DownloadRequest) {
  const option = source.options['checksum'];
  if (option === undefined) return undefined;
  if (!option.startsWith('file:')) return parseChecksum(option);
  const address = option.slice('file:'.length);
  if (!/^https?:/.test(address) || !URL.canParse(address)) throw new Error('the checksum file must be a URL');
  return findChecksum(
    await downloadText(await createHttpRequest(new URL(address), source, request), MAX_LIST_BYTES),
    name,
  );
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
      const content = (await openRegular(file)).createReadStream({ end: size - 1 });
      return (await computeChecksum(content, checksum.type)) === checksum.value;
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
  options: UnpackOptions,
): Promise<void> {
  if (kind === undefined) renameSync(packed, join(directory, name));
  else if (kind.container === 'file') await unpackFile(packed, kind, join(directory, unpackedName(name)), options);
  else await unpackArchive(packed, kind, directory, options);
}
