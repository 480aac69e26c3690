/** Errors that say that a file will not be readable later either. */
const ABSENT: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM']);
/** Errors that say nothing about the file. */
const TRANSIENT: ReadonlySet<string> = new Set(['EMFILE', 'ENFILE', 'ENOMEM']);

/** `undefined` if the file is missing or forbidden. Other errors fail the fingerprint, so that it is repeated. */
export const unlessAbsent = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error: NodeJS.ErrnoException) => (ABSENT.has(error.code ?? '') ? undefined : Promise.reject(error)));

/** Like {@link unlessAbsent}, for files in `/sys`, whose drivers report a lack of support with all kinds of errors. */
export const unlessUnsupported = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch((error: NodeJS.ErrnoException) =>
    TRANSIENT.has(error.code ?? '') ? Promise.reject(error) : undefined,
  );
