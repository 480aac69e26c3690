import { unreservedName } from '@steppe/values/internal';
import { COMMANDS, PARENT_SYNOPSES } from '../commands.js';
import type { CommandEntry } from '../shared/command-group.js';

/** Full command names by alias. */
export const ALIASES: ReadonlyMap<string, string> = new Map(
  COMMANDS.flatMap(({ alias, name }) => (alias === undefined ? [] : [[alias, name]])),
);

/** Built-in commands whose names an extension could have before them. Such an extension keeps its name. */
const NEWER_NAMES: ReadonlySet<string> = new Set([
  'app destroy',
  'app env list',
  'app env set',
  'app env unset',
  'app list',
  'app logs',
  'app releases',
  'app restart',
  'app revert',
  'app run',
  'app scale',
  'app schema',
  'app start',
  'app status',
  'app stop',
  'app volume restore',
  'app volume save',
  'backup',
  'backups disable',
  'backups enable',
  'backups list',
  'backups run',
  'backups status',
  'connection export',
  'connection import',
  'deploy',
  'events',
  'extension init',
  'ingress allow',
  'ingress certificate add',
  'ingress certificate list',
  'ingress certificate remove',
  'ingress disable',
  'ingress enable',
  'ingress status',
  'job logs',
  'leave',
  'machine add',
  'machine list',
  'machine remove',
  'machine upgrade',
  'node evict',
  'notifications disable',
  'notifications enable',
  'notifications status',
  'notifications test',
  'port-forward',
  'tls ca rotate',
  'upgrade',
  'volume deregister',
  'volume detach',
  'volume snapshot create',
  'volume snapshot delete',
  'volume snapshot list',
]);
export const NEWER_ENTRIES: readonly CommandEntry[] = COMMANDS.filter(({ name }) => NEWER_NAMES.has(name));

/** Whether an added command gets some of the command lines of a built-in one, because one name continues the other. */
export const yieldsTo = ({ name }: CommandEntry, added: string): boolean =>
  `${name} `.startsWith(`${added} `) || added.startsWith(`${name} `);

export interface LoadedTable {
  readonly table: CommandTable;
  /** One message for each extension or command that had to be left out. */
  readonly problems: readonly string[];
  /** What to say when an added command runs, by its name. */
  readonly warnings?: ReadonlyMap<string, readonly string[]>;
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

  /** @param synopses - of the parents of the added commands; built-in groups keep theirs */
  constructor(
    added: readonly CommandEntry[] = [],
    synopses: ReadonlyMap<string, string> = new Map(),
    builtIn: readonly CommandEntry[] = COMMANDS,
  ) {
    // The longest name wins, so only a name that ends sooner needs the built-in one out of its way.
    const isHidden = ({ name }: CommandEntry): boolean => added.some((each) => `${name} `.startsWith(`${each.name} `));
    this.#entries = [...builtIn.filter((entry) => !NEWER_NAMES.has(entry.name) || !isHidden(entry)), ...added];
    this.#synopses = new Map([...synopses, ...PARENT_SYNOPSES]);
  }

  /** The command that a command line names in full or by an alias. */
  find(argv: readonly string[]): FoundCommand | undefined {
    const words = inFull(argv);
    // `monitor export` is another command than `monitor`.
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
/** The commands whose names no extension can have. */
export const ORIGINAL = new CommandTable(
  [],
  new Map(),
  COMMANDS.filter(({ name }) => !NEWER_NAMES.has(name)),
);

/** A command line without the reserved prefix, with which it names a built-in command; `undefined` if it has none. */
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

/** Makes the program say whether an extension has the command of its command line, instead of running it. */
export const PROBE_VARIABLE = 'STEPPE_PROBE_COMMAND';
