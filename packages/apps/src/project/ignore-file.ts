import { replaceFileSync } from '@steppe/runtime/internal';
import { readTextFile } from '@steppe/values/internal';
import { existsSync } from 'node:fs';
import { basename, dirname, join, posix, resolve } from 'node:path';
import ignore from 'ignore';
import { isPrivateName, isWithin, relativeName } from '#workstation';
import { appError } from '../errors.js';
import { findPackage } from './packages.js';

const IGNORE_FILE = '.steppeignore';

const readRules = (file: string): string => (existsSync(file) ? readTextFile(file) : '');

export function readIgnoreFile(directory: string): (path: string, isDirectory: boolean) => boolean {
  const text = readRules(join(directory, IGNORE_FILE));
  if (text === '') return () => false;
  const rules = ignore({ ignorecase: false, allowRelativePaths: true }).add(text);
  return (path, isDirectory) =>
    isWithin(directory, dirname(path)) && rules.ignores(`${relativeName(directory, path)}${isDirectory ? '/' : ''}`);
}

/** The rules that start with `!`, without it. */
const readNegations = (directory: string): readonly string[] =>
  readRules(join(directory, IGNORE_FILE))
    .split(/\r?\n/)
    .flatMap((line) => (line.startsWith('!') ? line.slice(1).trimEnd() : []));

/** Whether a rule asks for a file that is left out by default. Rules such as `!src/**` do not: they are about other files. */
export function readWanted(directory: string): (path: string) => boolean {
  const matcher = (rule: string) => ignore({ ignorecase: false, allowRelativePaths: true }).add(rule);
  const rules = readNegations(directory)
    .map((rule) => ({ rule: rule.replace(/\/$/, ''), name: posix.basename(rule) }))
    .filter(({ name }) => /\w/.test(name))
    .map(({ rule, name }) => ({ whole: matcher(rule), name: matcher(name) }));
  return (path) =>
    isWithin(directory, dirname(path)) &&
    rules.some(({ whole, name }) => name.ignores(basename(path)) && whole.ignores(relativeName(directory, path)));
}

/** What the rules `!../PATH` and `!node_modules/NAME` add from outside of a package's own files. */
export function readAdditions(directory: string): {
  readonly paths: readonly string[];
  readonly packages: readonly string[];
} {
  const rules = readNegations(directory);
  const missing = (rule: string): never => {
    throw appError('APP_PROJECT_INVALID', `${join(directory, IGNORE_FILE)} adds ${rule}, which does not exist.`);
  };
  return {
    paths: rules
      .filter((rule) => rule.startsWith('../'))
      .map((rule) => (existsSync(join(directory, rule)) ? resolve(directory, rule) : missing(rule))),
    packages: rules.flatMap((rule) => {
      const name = /^\/?node_modules\/((?:@[\w.-]+\/)?\w[\w.-]*)\/?$/.exec(rule)?.[1];
      return name === undefined ? [] : (findPackage(name, directory) ?? missing(rule));
    }),
  };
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
