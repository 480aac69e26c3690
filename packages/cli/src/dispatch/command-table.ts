import { unreservedName } from '@steppe/values/internal';
import { COMMANDS, PARENT_SYNOPSES } from '../commands.js';
import type { CommandEntry } from '../shared/command-group.js';

/** Full command names by alias. */
export const ALIASES: ReadonlyMap<string, string> = new Map(
  COMMANDS.flatMap(({ alias, name }) => (alias === undefined ? [] : [[alias, name]])),
);

export interface LoadedTable {
  readonly table: CommandTable;
  /** One message for each extension or command that had to be left out. */
  readonly problems: readonly string[];
  /** The added commands that were left out because they collide with built-in commands. */
  readonly collisions: readonly Collision[];
}

export interface Collision {
  readonly name: string;
  readonly problem: string;
}

interface FoundCommand {
  readonly entry: CommandEntry;
  /** Words after the name of the command. */
  readonly rest: readonly string[];
}

/** The built-in commands, and any that were added to them. */
export class CommandTable {
  readonly #entries: readonly CommandEntry[];
  readonly #synopses: ReadonlyMap<string, string>;

  /** @param synopses - the synopses of the added commands' groups; they cannot replace those of built-in groups */
  constructor(added: readonly CommandEntry[] = [], synopses: ReadonlyMap<string, string> = new Map()) {
    this.#entries = [...COMMANDS, ...added];
    this.#synopses = new Map([...synopses, ...PARENT_SYNOPSES]);
  }

  /** Finds the command that a command line names, in full or by an alias. */
  find(argv: readonly string[]): FoundCommand | undefined {
    const words = inFull(argv);
    // The longest name wins, because `monitor export` is a different command from `monitor`.
    const [entry] = this.#entries
      .filter(({ name }) => startsWith(words, name.split(' ')))
      .toSorted((a, b) => b.name.length - a.name.length);
    return entry === undefined ? undefined : { entry, rest: words.slice(entry.name.split(' ').length) };
  }

  /** Words that can follow the first words of a command. */
  wordsAfter(group: readonly string[]): ReadonlySet<string> {
    const names = this.#entries.map(({ name }) => name.split(' ')).filter((words) => startsWith(words, group));
    const next = names.flatMap((words) => words[group.length] ?? []);
    return new Set(group.length === 0 ? [...next, ...ALIASES.keys()] : next);
  }

  /** One line about a command or a group. */
  synopsis(words: readonly string[]): string {
    return (
      this.#synopses.get(words.join(' ')) ??
      this.find(words)?.entry.synopsis ??
      [...this.wordsAfter(words)].toSorted().join(', ')
    );
  }
}

export const BUILT_IN = new CommandTable();

/**
 * Finds the collision that makes a command line ambiguous. Every collision stops `upgrade`, whose purpose is to find
 * what would no longer work.
 */
export const collisionOf = (argv: readonly string[], { collisions }: LoadedTable): Collision | undefined =>
  collisions.find(({ name }) => argv[0] === 'upgrade' || startsWith(argv, name.split(' ')));

/**
 * Strips the reserved prefix, which runs a built-in command without loading extensions.
 * @returns `undefined` if the command line has no such prefix
 */
export function withoutReservedPrefix([first = '', ...rest]: readonly string[]): readonly string[] | undefined {
  return unreservedName(first) === first ? undefined : [unreservedName(first), ...rest];
}

function inFull(argv: readonly string[]): readonly string[] {
  const [first = '', ...others] = argv;
  const name = COMMANDS.find(({ alias, legacyAlias }) => alias === first || legacyAlias === first)?.name;
  return name === undefined ? argv : [...name.split(' '), ...others];
}

const startsWith = (words: readonly string[], start: readonly string[]): boolean =>
  start.every((word, index) => words[index] === word);

/** If this variable is set, the program only reports whether an extension defines the command, and does not run it. */
export const PROBE_VARIABLE = 'STEPPE_PROBE_COMMAND';
