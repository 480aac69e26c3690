import { readdirSync, statSync, type Dirent } from 'node:fs';
import { join } from 'node:path';
import type { FlagSpec, FlagTable } from '@steppe/values';
import { homedir } from 'node:os';
import type { TypedLine } from './typed-line.js';

/** The flags and arguments of a command. */
export interface Completed {
  readonly flags: FlagTable;
  /** Arguments after the flags as in its help text, such as `<job> [<group>] <count>`. */
  readonly takes: string;
}

/** Names that start with `start`, for a placeholder such as `job`; empty if there are none. */
export type NameSource = (placeholder: string, start: string) => Promise<readonly string[]>;

/**
 * Completions for the word at the cursor, after the name of the command. Placeholders that mention a file or directory
 * are completed with paths, and others with the names of `names`.
 */
export async function commandCandidates(
  { flags, takes }: Completed,
  { words, word }: Pick<TypedLine, 'words' | 'word'>,
  names: NameSource = () => Promise.resolve([]),
): Promise<readonly string[]> {
  const place = placeAfter(words, flags);
  if ('flag' in place) return findFlagValues(place.flag, word, names);
  if (word.startsWith('-') && place.mayBeFlag) {
    const mark = word.indexOf('=') + 1;
    if (mark === 0) return flagNames(flags, words, word);
    const spec = specOf(flags, nameOf(word));
    const values = spec === undefined ? [] : await findFlagValues(spec, word.slice(mark), names);
    return values.map((value) => `${word.slice(0, mark)}${value}`);
  }
  const placeholder = placeholderAt(takes, place.argument);
  if (placeholder === undefined) return [];
  const values = await findValues(placeholder, word, names);
  // An argument with a leading dash would be parsed as a flag.
  return values.filter((value) => !place.mayBeFlag || !value.startsWith('-'));
}

/** What comes after some words: the value of a flag, or an argument, which may still be a flag. */
type Place = { readonly flag: FlagSpec } | { readonly argument: number; readonly mayBeFlag: boolean };

function placeAfter(words: readonly string[], flags: FlagTable): Place {
  for (let at = 0; at < words.length; at += 1) {
    const text = words[at] ?? '';
    if (text === '--') return { argument: words.length - at - 1, mayBeFlag: false };
    if (!/^--?[^-]/.test(text)) return { argument: words.length - at, mayBeFlag: false };
    const spec = specOf(flags, nameOf(text));
    if (spec === undefined || spec.kind === 'bool' || text.includes('=')) continue;
    at += 1;
    if (at === words.length) return { flag: spec };
  }
  return { argument: 0, mayBeFlag: true };
}

const nameOf = (flag: string): string => flag.replace(/^--?/, '').replace(/=.*/s, '');
const specOf = (flags: FlagTable, name: string): FlagSpec | undefined =>
  Object.hasOwn(flags, name) ? flags[name] : undefined;

/** Flags that can still be given, with as many dashes as have been typed. */
function flagNames(flags: FlagTable, words: readonly string[], word: string): readonly string[] {
  const given = new Set(words.map(nameOf));
  const dashes = word.startsWith('--') ? '--' : '-';
  return [...Object.entries(flags), ['help', { kind: 'bool' }] as const]
    .filter(([name, { kind }]) => kind === 'strings' || !given.has(name))
    .map(([name]) => `${dashes}${name}`)
    .filter((flag) => flag.startsWith(word));
}

async function findFlagValues(spec: FlagSpec, start: string, names: NameSource): Promise<readonly string[]> {
  const fixed = spec.kind === 'bool' ? ['true', 'false'] : spec.oneOf;
  if (fixed !== undefined) return fixed.filter((value) => value.startsWith(start));
  return spec.value === undefined ? [] : findValues(spec.value, start, names);
}

async function findValues(placeholder: string, start: string, names: NameSource): Promise<readonly string[]> {
  const takesFile = /\bfile\b/.test(placeholder);
  const paths =
    takesFile || /\b(directory|folder)\b/.test(placeholder)
      ? fileNames(start, { home: homedir(), onlyDirectories: !takesFile })
      : [];
  return [...paths, ...(await names(placeholder, start))];
}

/** The placeholder of an argument, such as `job` of `<job>...`; the last one can repeat. */
function placeholderAt(takes: string, index: number): string | undefined {
  const all = Array.from(takes.matchAll(/<([^<>]+)>(\.\.\.)?/g), ([, name, repeats]) => ({ name, repeats }));
  const last = all.at(-1);
  return (all[index] ?? (last?.repeats === undefined ? undefined : last))?.name;
}

/**
 * Paths that start with `start`; directories end in a slash. Hidden files only appear when their dot has been typed.
 * @param home - directory that a leading `~/` expands to
 */
function fileNames(
  start: string,
  { home, onlyDirectories = false }: { readonly home: string; readonly onlyDirectories?: boolean },
): readonly string[] {
  const cut = start.lastIndexOf('/') + 1;
  const directory = start.slice(0, cut);
  const name = start.slice(cut);
  const path = directory.startsWith('~/') ? join(home, directory.slice(2)) : directory === '' ? '.' : directory;
  return listEntries(path)
    .filter((entry) => entry.name.startsWith(name) && (name !== '' || !entry.name.startsWith('.')))
    .map((entry) => (isDirectory(path, entry) ? `${directory}${entry.name}/` : `${directory}${entry.name}`))
    .filter((found) => !onlyDirectories || found.endsWith('/'));
}

function listEntries(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

function isDirectory(parent: string, entry: Dirent): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory();
  return statSync(join(parent, entry.name), { throwIfNoEntry: false })?.isDirectory() ?? false;
}
