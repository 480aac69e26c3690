import { replaceFileSync } from '@steppe/runtime/internal';
import { decodeText } from '@steppe/values';
import ignore from 'ignore';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isPrivateName, isWithin, relativeName } from '../upload/file-tree.js';

const IGNORE_FILE = '.steppeignore';

const readRules = (file: string): string => (existsSync(file) ? decodeText(readFileSync(file)) : '');

export function readIgnoreFile(directory: string): (path: string, isDirectory: boolean) => boolean {
  const text = readRules(join(directory, IGNORE_FILE));
  if (text === '') return () => false;
  const rules = ignore({ ignorecase: false, allowRelativePaths: true }).add(text);
  return (path, isDirectory) =>
    isWithin(directory, dirname(path)) && rules.ignores(`${relativeName(directory, path)}${isDirectory ? '/' : ''}`);
}

/** Keeps a file out of all later releases of a package. @returns the ignore file, if it had to be changed */
export function ensureIgnored(directory: string, path: string): string | undefined {
  const name = relativeName(directory, path);
  if (!isWithin(directory, path) || name.split('/').some(isPrivateName) || readIgnoreFile(directory)(path, false))
    return undefined;
  const file = join(directory, IGNORE_FILE);
  const text = readRules(file);
  // `?` stands for any character, which saves escaping those that have a meaning.
  const rule = `/${name.replaceAll(/[\\*[\]\s]/g, '?')}\n`;
  replaceFileSync(file, text === '' || text.endsWith('\n') ? text + rule : `${text}\n${rule}`, { mode: 0o644 });
  return file;
}
