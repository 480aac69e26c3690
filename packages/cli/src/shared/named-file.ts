import { errorMessage, isUrl, URL_NOT_READ } from '@steppe/values';

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EISDIR: 'is a directory',
  ENOENT: 'no such file or directory',
  ENOTDIR: 'no such file or directory',
};

/** Whether an argument is a file name and not the name of an object, which contains neither dots nor slashes. */
export const looksLikeFile = (text: string): boolean => /[./\\]/.test(text);

/** Error text for a file that cannot be read. */
export function fileProblem(path: string, error: unknown): string {
  const { code = '' } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT' && isUrl(path)) return URL_NOT_READ;
  return REASONS[code] ?? errorMessage(error);
}
