import type { CliCommand } from '@steppe/extension';
import type { ExtensionSource } from '@steppe/extension/internal';
import { errorMessage } from '@steppe/values';
import { contract as is, isObject, oneLine } from '@steppe/values/internal';
import { delimiter } from 'node:path';
import { inspect } from 'node:util';
import { BUILT_IN, CommandTable, type Collision, type LoadedTable } from '../dispatch/command-table.js';
import { CLIENT_FLAGS } from '../shared/command.js';
import { commandEntry } from './command-entry.js';

/** A command with the extension that it comes from, as messages name it. */
interface Contributed {
  readonly command: CliCommand;
  readonly origin: string;
}

const PROGRAM = 'this program';

const NAME = /^[a-z][a-z\d-]*( [a-z][a-z\d-]*)*$/;
const FLAG_NAME = /^[a-z][\w-]*$/i;
const FLAG_KINDS: readonly unknown[] = ['bool', 'string', 'strings', 'int'];
const RESERVED_FLAGS: ReadonlySet<string> = new Set([...Object.keys(CLIENT_FLAGS), 'h', 'help']);
const text = is.depending((value) => (value === null ? is.anything : is.optional(is.text)));
const COMMAND = is.object<CliCommand>({
  name: is.text,
  synopsis: is.text,
  groupSynopsis: text,
  help: text,
  flags: is.optional(is.valid('an object', (flags) => typeof flags === 'object')),
  takes: text,
  run: is.callable,
});

/**
 * Adds the commands of the program and of extensions to the built-in ones. Whatever is broken is left out and reported, and
 * does not affect the rest.
 * @param paths - the value of `STEPPE_EXTENSIONS`
 */
export async function extendTable(own: readonly CliCommand[], paths: string): Promise<LoadedTable> {
  const problems: string[] = [];
  const offered = own.map((command) => ({ command, origin: PROGRAM }));
  for (const path of new Set(paths.split(delimiter).filter((each) => each !== ''))) {
    for (const source of await loadSources(path, problems)) offered.push(...(await loadContributed(source, problems)));
  }
  const accepted = new Map<string, Contributed>();
  const collisions: Collision[] = [];
  for (const contributed of offered) {
    const { command, origin } = contributed;
    try {
      checkCommand(command);
      const conflict = conflictOf(command.name.split(' '));
      if (conflict !== undefined) {
        const problem = `"${command.name}" ${conflict}; rename it`;
        collisions.push({ name: command.name, problem: `The command of ${origin} cannot run: ${problem}` });
        throw new Error(problem);
      }
      const earlier = accepted.get(command.name);
      if (earlier !== undefined) throw new Error(`"${command.name}" is already a command of ${earlier.origin}`);
      accepted.set(command.name, contributed);
    } catch (error) {
      problems.push(`Ignoring a command of ${origin}: ${errorMessage(error)}`);
    }
  }
  const all = [...accepted.values()];
  const entries = all.map(({ command, origin }) => commandEntry(command, origin === PROGRAM ? '' : `${origin}: `));
  return { table: new CommandTable(entries, new Map(all.flatMap(groupSynopsisOf))), problems, collisions };
}

async function loadSources(path: string, problems: string[]): Promise<readonly ExtensionSource[]> {
  try {
    return (await import('./extension-sources.js')).extensionSources(path);
  } catch (error) {
    problems.push(`Ignoring a path of STEPPE_EXTENSIONS: ${errorMessage(error)}`);
    return [];
  }
}

async function loadContributed(source: ExtensionSource, problems: string[]): Promise<readonly Contributed[]> {
  const origin = `extension "${source.name}"`;
  try {
    // The loader is imported on demand, because a program with only its own commands may not have inversify installed.
    const { loadCommands } = await import('./load-commands.js');
    const commands = await loadCommands(source);
    return commands.map((command) => ({ command, origin }));
  } catch (error) {
    problems.push(`Ignoring ${origin}: ${errorMessage(error).replace(`${origin}: `, '')}`);
    return [];
  }
}

function groupSynopsisOf({ command: { name, groupSynopsis } }: Contributed): readonly (readonly [string, string])[] {
  return groupSynopsis === undefined ? [] : [[name.split(' ').slice(0, -1).join(' '), oneLine(groupSynopsis)]];
}

/** Validates a command, which may come from untyped code. @throws an `Error` that names the command and the cause */
function checkCommand(command: unknown): void {
  if (!isObject(command)) throw new Error(`a command must be an object, got ${inspect(command)}`);
  const { name } = command;
  if (typeof name !== 'string' || !NAME.test(name)) {
    throw new Error(`a name must be lower-case words with one space between them, got ${inspect(name)}`);
  }
  COMMAND(command, { subject: `"${name}"`, path: '' });
  const problem = name.split(' ').includes('help')
    ? 'has the reserved word "help" in its name'
    : flagsProblem(command['flags'] ?? {});
  if (problem !== undefined) throw new Error(`"${name}" ${problem}`);
}

function conflictOf(words: readonly string[]): string | undefined {
  // A subcommand of a built-in command is refused too, because it would shadow that command's arguments.
  const taken = BUILT_IN.find(words)?.entry.name;
  if (taken !== undefined) return `conflicts with the built-in command "${taken}"`;
  return BUILT_IN.wordsAfter(words).size > 0 ? 'is a built-in group of commands' : undefined;
}

function flagsProblem(flags: object): string | undefined {
  for (const [name, spec] of Object.entries(flags)) {
    if (!FLAG_NAME.test(name)) return `has a flag with the invalid name ${inspect(name)}`;
    if (RESERVED_FLAGS.has(name)) return `redefines -${name}, which every command has`;
    if (!isObject(spec) || !FLAG_KINDS.includes(spec['kind']) || typeof spec['usage'] !== 'string') {
      return `needs a usage text and a kind (${FLAG_KINDS.join(', ')}) for -${name}`;
    }
  }
  return undefined;
}
