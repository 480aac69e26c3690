import { join } from 'node:path';
import type { DownloadRequest } from '../download/download-request.js';

export const EXAMPLE_LIMITS: DownloadRequest['limits'] = {
  httpReadTimeoutMs: 30_000,
  httpMaxBytes: 1e6,
  gitTimeoutMs: 30_000,
  s3TimeoutMs: 30_000,
  unpackedFiles: 10,
  unpackedBytes: 1e5,
};

/** A download into `local` in the directory of a task. */
export const exampleRequest = (
  task: string,
  changes: Partial<DownloadRequest> & Pick<DownloadRequest, 'source'>,
): DownloadRequest => ({
  options: {},
  headers: {},
  isFile: false,
  insecure: false,
  destination: { root: task, path: ['local'] },
  temporaryFolder: join(task, 'tmp'),
  allowsOutsideLinks: false,
  limits: EXAMPLE_LIMITS,
  ...changes,
});
