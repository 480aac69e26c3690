import { SystemClock } from '@steppe/runtime';
import { AbortScope } from '@steppe/runtime/internal';
import { lstatSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UnpackLimits } from '../archive/unpack-limits.js';
import type { DownloadRequest } from '../download/download-request.js';
import { downloadFile } from '../http/http-download.js';
import { BadResponse } from '../http/http-get.js';
import { listObjects, type FoundObject } from '../s3/list-objects.js';
import { signRequest } from '../s3/sign-request.js';
import { fileNameOf, type ArtifactSource } from '../source/artifact-source.js';
import { CredentialHosts } from '../source/credential-hosts.js';
import { fileOptionOf, refuseFileOptions } from '../source/source-options.js';
import { fetchFile, type WorkDirs } from './fetch-file.js';

/**
 * Downloads an object from S3, or all objects below its key if there is no such object.
 * @returns whether there was anything to do, like {@link fetchFile}
 */
export async function fetchObjects(
  source: ArtifactSource,
  request: DownloadRequest,
  directories: WorkDirs,
): Promise<boolean> {
  if (source.url.pathname.endsWith('/')) refuseFileOptions(source);
  else if (request.isFile || fileOptionOf(source) !== undefined) return fetchFile(source, request, directories);
  else if (await fetchIfObject(source, request, directories)) return true;

  const { insecure, limits } = request;
  const { s3TimeoutMs: timeoutMs, httpMaxBytes: maxBytes } = limits;
  const counted = new UnpackLimits(limits);
  for await (const { source: object, path } of listObjectsBelow(source, request)) {
    if (path.split('/').some((name) => /^\.{0,2}$/.test(name))) throw new Error(`entry contains '..': ${path}`);
    counted.addFile('the directory');
    const target = join(directories.files, path);
    mkdirSync(dirname(target), { recursive: true });
    const headers = await signRequest(object, new CredentialHosts(request), request.headers);
    await downloadFile(target, { url: object.url, headers, insecure, credentials, timeoutMs, maxBytes });
  }
  if (counted.files === 0) throw new BadResponse(404);
  return true;
}

/** Tries the object first, because many keys may read objects but not list them. */
async function fetchIfObject(
  source: ArtifactSource,
  request: DownloadRequest,
  directories: WorkDirs,
): Promise<boolean> {
  try {
    await fetchFile(source, request, directories);
  } catch (error) {
    if (error instanceof BadResponse && error.status === 404) return false;
    throw error;
  }
  // Some servers, such as SeaweedFS, answer with an empty object for a directory.
  const path = join(directories.files, fileNameOf(source));
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.size > 0 || !(await hasObjectsBelow(source, request))) return true;
  rmSync(path);
  return false;
}

async function hasObjectsBelow(source: ArtifactSource, request: DownloadRequest): Promise<boolean> {
  try {
    for await (const _ of listObjectsBelow(source, request)) return true;
    return false;
  } catch (error) {
    if (error instanceof BadResponse && error.status < 500) return false;
    throw error;
  }
}

async function* listObjectsBelow(source: ArtifactSource, request: DownloadRequest): AsyncGenerator<FoundObject> {
  const { headers, insecure, limits } = request;
  const deadline = new AbortScope({ clock: new SystemClock(), timeoutMs: limits.s3TimeoutMs });
  try {
    yield* listObjects(
      source,
      { headers, insecure, credentials, signal: deadline.signal },
      new CredentialHosts(request),
    );
  } finally {
    deadline.release();
  }
}

/** `.netrc` is not for S3. */
const credentials = (): undefined => undefined;
