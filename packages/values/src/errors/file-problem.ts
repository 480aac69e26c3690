import { isUrl, URL_NOT_READ } from '../text/url.js';
import { errorMessage } from './steppe-error.js';

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EISDIR: 'is a directory',
  ENOENT: 'no such file or directory',
  ENOTDIR: 'no such file or directory',
};

/** Error text for a file that cannot be read. */
export function fileProblem(path: string, error: unknown): string {
  const { code = '' } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT' && isUrl(path)) return URL_NOT_READ;
  return REASONS[code] ?? errorMessage(error);
}
