export const UPLOAD_ERROR_TEXTS = {
  UPLOAD_NOT_FOUND: 'upload not found',
  UPLOAD_INVALID: (reason: string) => `invalid upload: ${reason}`,
  UPLOAD_TOO_LARGE: (size: number, limit: number) =>
    `the upload has ${size} bytes, and server.uploads.max_size allows ${limit}`,
  UPLOAD_NO_SPACE: (reason: string) => `no space for the upload: ${reason}`,
  UPLOAD_NO_QUORUM: (reasons: string) => `the upload did not reach a majority of the servers: ${reasons}`,
  UPLOAD_UNAVAILABLE: 'no reachable server has the content of the upload; submit the job again with its files',
  UPLOAD_CORRUPT: (reason: string) => `a server's copy of the upload is corrupt: ${reason}`,
  UPLOAD_IN_USE: (job: string, version: number) => `version ${version} of job ${JSON.stringify(job)} names the upload`,
} as const;
