import type { TextReader } from '../host/text-reader.js';

/** Reads in-memory files by path; all other paths do not exist. */
export const textFiles =
  (files: Readonly<Record<string, string | undefined>>): TextReader =>
  (path) => {
    const text = files[path];
    if (text !== undefined) return Promise.resolve(text);
    return Promise.reject(Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT' }));
  };
