import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UnpackLimits } from '../archive/unpack-limits.js';
import type { DownloadRequest } from '../download/download-request.js';
import { downloadFile } from '../http/http-download.js';
import { BadResponse } from '../http/http-get.js';
import { listObjects } from '../s3/list-objects.js';
import { signRequest } from '../s3/sign-request.js';
import type { ArtifactSource } from '../source/artifact-source.js';
import type { WorkDirs } from './fetch-file.js';
import { fetchFile } from './fetch-file.js';

/**
 * Downloads an object from S3, or all objects below its key if there is no such object.
 * @returns whether there was anything to do, like {@link fetchFile}
 */
export async function fetchObjects(
  source: ArtifactSource,
  request: DownloadRequest,
  directories: WorkDirs,
): Promise<boolean> {
  let missing = new BadResponse(404);
  if (!source.url.pathname.endsWith('/')) {
    try {
      return await fetchFile(source, request, directories);
    } catch (error) {
      if (!(error instanceof BadResponse) || error.status !== 404 || request.isFile) throw error;
      missing = error;
    }
  }
  const { insecure, limits } = request;
  const http = { insecure, credentials: () => undefined };
  const deadline = AbortSignal.timeout(limits.s3TimeoutMs);
  const counted = new UnpackLimits(limits);
  for await (const { source: object, path } of listObjects(source, { ...http, signal: deadline })) {
    if (path.split('/').some((name) => /^\.{0,2}$/.test(name))) throw new Error(`entry contains '..': ${path}`);
    counted.addFile('the directory');
    const target = join(directories.files, path);
    mkdirSync(dirname(target), { recursive: true });
    const headers = await signRequest(object, process.env);
    const { s3TimeoutMs: timeoutMs, httpMaxBytes: maxBytes } = limits;
    await downloadFile(target, { ...http, url: object.url, headers, timeoutMs, maxBytes });
  }
  if (counted.files === 0) throw missing;
  return true;
}
