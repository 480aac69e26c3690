import { errorMessage } from '@steppe/values';
import { decodeExactText } from '@steppe/values/internal';
import { readdirSync, readFileSync, statSync, type Dirent, type Stats } from 'node:fs';
import { join, normalize, posix, resolve } from 'node:path';
import type { Matcher } from 'picomatch';
import type { Budget } from '../evaluation/budget.js';
import { ANY, BOOL, setOf, TEXT } from '../values/type.js';
import { setOfValues } from '../values/equal.js';
import { bool, text, type Value } from '../values/value.js';
import { stringArgument } from './arguments.js';
import { FunctionError, type FunctionContext, type HclFunction, type Parameter } from './hcl-function.js';
import { loadPicomatch } from './libraries.cjs';

export interface FileFunctionOptions {
  /** Base directory for relative paths. */
  readonly workingFolder: string;
  /** Directory that a leading `~` stands for. */
  readonly homeFolder: string;
}

const PATH: Parameter = { name: 'path', type: TEXT };

/** Functions that read files or return directories. Use them only on a user's own machine. */
export function fileFunctions({ workingFolder, homeFolder }: FileFunctionOptions): ReadonlyMap<string, HclFunction> {
  const expand = (path: string): string => {
    if (/^~[^/]/.test(path)) throw new FunctionError('~ can only refer to the home directory of this user', 0);
    return path.startsWith('~') ? posix.join(homeFolder, path.slice(1)) : path;
  };
  const locate = (path: string): string => resolve(workingFolder, expand(path));
  const pathFunction = (work: (path: string) => string): HclFunction => ({
    parameters: [PATH],
    returns: TEXT,
    call: ([path]) => text(work(stringArgument(path))),
  });
  const reading = (work: (content: Buffer, path: string) => string): HclFunction => ({
    parameters: [PATH],
    returns: TEXT,
    call: ([path], context) =>
      text(work(read(stringArgument(path), locate(stringArgument(path)), context), stringArgument(path))),
  });
  return new Map<string, HclFunction>([
    ['file', reading(decode)],
    ['filebase64', reading((content) => content.toString('base64'))],
    [
      'fileexists',
      {
        parameters: [PATH],
        returns: BOOL,
        call: ([path]) => bool(exists(stringArgument(path), locate(stringArgument(path)))),
      },
    ],
    [
      'fileset',
      {
        parameters: [PATH, { name: 'pattern', type: TEXT }],
        returns: setOf(TEXT),
        call: ([path, pattern], { budget }): Value =>
          setOfValues(TEXT, findFiles(locate(stringArgument(path)), stringArgument(pattern), budget).map(text)),
      },
    ],
    ['abspath', pathFunction((path) => resolve(workingFolder, path))],
    ['basename', pathFunction((path) => posix.basename(path) || (path === '' ? '.' : '/'))],
    ['dirname', pathFunction(directoryOf)],
    ['pathexpand', pathFunction(expand)],
  ]);
}

/** The same functions for a server, which must not expose its files: every call fails. */
export function disabledFileFunctions(): ReadonlyMap<string, HclFunction> {
  const disabled: HclFunction = {
    parameters: [],
    rest: { name: 'path', type: ANY, allowsNull: true, allowsUnknown: true },
    call: () => {
      throw new FunctionError('filesystem function disabled');
    },
  };
  const names = fileFunctions({ workingFolder: '/', homeFolder: '/' }).keys();
  return new Map(Array.from(names, (name) => [name, disabled]));
}

function read(path: string, location: string, { budget }: FunctionContext): Buffer {
  const found = statFile(path, location);
  if (found === undefined) throw new FunctionError(`no file exists at ${normalize(path)}`);
  if (!found.isFile()) throw new FunctionError(`${path} is not a regular file, but "${describeMode(found)}"`);
  budget.takeText(found.size);
  return inWords(path, () => readFileSync(location));
}

function exists(path: string, location: string): boolean {
  const found = statFile(path, location);
  if (found === undefined || found.isFile()) return found !== undefined;
  throw new FunctionError(`${path} is not a regular file, but "${describeMode(found)}"`);
}

const statFile = (path: string, location: string): Stats | undefined =>
  inWords(path, () => statSync(location, { throwIfNoEntry: false }));

function inWords<T>(path: string, access: () => T): T {
  try {
    return access();
  } catch (error) {
    throw new FunctionError(`failed to read ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** The text of a file without its byte order mark, but otherwise unchanged, including line endings. */
function decode(content: Buffer, path: string): string {
  try {
    return decodeExactText(content);
  } catch (error) {
    const advice =
      'use the filebase64 function to obtain the Base64 encoded contents or the other file functions (e.g. filemd5, filesha256) to obtain file hashing results instead';
    throw new FunctionError(
      `contents of ${path} are not valid UTF-8; ${advice}. If it is text: ${errorMessage(error)}`,
    );
  }
}

/** Everything before the last slash, normalized. */
function directoryOf(path: string): string {
  const directory = posix.normalize(path.slice(0, path.lastIndexOf('/') + 1));
  return directory === '/' ? directory : directory.replace(/\/$/, '');
}

/** Type and permissions of a file in the format of `ls`: `drwxr-xr-x`. */
function describeMode(file: Stats): string {
  const permissions = Array.from('rwxrwxrwx', (letter, at) => ((file.mode >> (8 - at)) & 1 ? letter : '-')).join('');
  return kindOf(file) + permissions;
}

function kindOf(file: Stats): string {
  if (file.isDirectory()) return 'd';
  if (file.isFIFO()) return 'p';
  if (file.isSocket()) return 'S';
  return file.isFile() ? '-' : 'D';
}

/** Finds regular files below a directory whose relative paths match a pattern. Unreadable directories are skipped. */
function findFiles(root: string, pattern: string, budget: Budget): readonly string[] {
  const picomatch = loadPicomatch();
  const matches: Matcher = picomatch(pattern, { dot: true, noextglob: true, nonegate: true });
  // Only directories that may contain matches are opened.
  const { base } = picomatch.scan(pattern, { noext: true, nonegate: true });
  const depth = pattern.includes('**') ? Infinity : pattern.split('/').length;
  const found: string[] = [];
  const pending = [base === pattern ? '' : base];
  for (let directory = pending.pop(); directory !== undefined; directory = pending.pop()) {
    for (const entry of listEntries(join(root, directory))) {
      budget.takeSteps(1);
      const name = directory === '' ? entry.name : `${directory}/${entry.name}`;
      if (entry.isDirectory()) {
        if (name.split('/').length < depth) pending.push(name);
      } else if (matches(name) && isFile(entry, join(root, name))) found.push(name);
    }
  }
  budget.takeElements(found.length);
  return found;
}

function listEntries(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** Whether an entry is a file. Links are followed; broken and circular ones are not files. */
function isFile(entry: Dirent, path: string): boolean {
  if (!entry.isSymbolicLink()) return entry.isFile();
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
