import type { CommandEntry } from '../shared/command-group.js';
import { COMMANDS } from '../commands.js';

/** Full command names by alias. */
export const ALIASES: ReadonlyMap<string, string> = new Map(
  COMMANDS.flatMap(({ alias, name }) => (alias === undefined ? [] : [[alias, name]])),
);

interface FoundCommand {
  readonly entry: CommandEntry;
  /** Words after the name of the command. */
  readonly rest: readonly string[];
}

/** The command that a command line names in full or by an alias. */
export function findCommand(argv: readonly string[]): FoundCommand | undefined {
  const words = inFull(argv);
  // `monitor export` is another command than `monitor`.
  const [entry] = COMMANDS.filter(({ name }) => startsWith(words, name.split(' '))).toSorted(
    (a, b) => b.name.length - a.name.length,
  );
  return entry === undefined ? undefined : { entry, rest: words.slice(entry.name.split(' ').length) };
}

/** Words that can follow the first words of a command. */
export function wordsAfter(group: readonly string[]): ReadonlySet<string> {
  const names = COMMANDS.map(({ name }) => name.split(' ')).filter((words) => startsWith(words, group));
  const next = names.flatMap((words) => words[group.length] ?? []);
  return new Set(group.length === 0 ? [...next, ...ALIASES.keys()] : next);
}

function inFull(argv: readonly string[]): readonly string[] {
  const [first = '', ...others] = argv;
  const name = COMMANDS.find(({ alias, legacyAlias }) => alias === first || legacyAlias === first)?.name;
  return name === undefined ? argv : [...name.split(' '), ...others];
}

const startsWith = (words: readonly string[], start: readonly string[]): boolean =>
  start.every((word, index) => words[index] === word);
