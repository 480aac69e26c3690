import { isObject } from '@steppe/values/internal';
import { inspect } from 'node:util';
import { BUILT_IN } from '../dispatch/command-table.js';
import { CLIENT_FLAGS } from '../shared/command.js';

const NAME = /^[a-z][a-z\d-]*( [a-z][a-z\d-]*)*$/;
const FLAG_NAME = /^[a-z][\w-]*$/i;
const FLAG_KINDS: readonly unknown[] = ['bool', 'string', 'strings', 'int'];
const RESERVED_FLAGS: ReadonlySet<string> = new Set([...Object.keys(CLIENT_FLAGS), 'h', 'help']);
const OPTIONAL_TEXTS = ['groupSynopsis', 'help', 'takes'];

type Fields = Readonly<Record<string, unknown>>;

/** Validates a command, which may come from untyped code. @throws an `Error` that names the command and the cause */
export function checkCommand(command: unknown): void {
  if (!isObject(command)) throw new Error(`a command must be an object, got ${inspect(command)}`);
  const { name } = command;
  if (typeof name !== 'string' || !NAME.test(name)) {
    throw new Error(`a name must be lower-case words with one space between them, got ${inspect(name)}`);
  }
  const problem = conflictOf(name.split(' ')) ?? fieldProblem(command) ?? flagsProblem(command['flags'] ?? {});
  if (problem !== undefined) throw new Error(`"${name}" ${problem}`);
}

function conflictOf(words: readonly string[]): string | undefined {
  if (words.includes('help')) return 'has the reserved word "help" in its name';
  // Also refuses subcommands of a command, which would take the place of its arguments.
  const taken = BUILT_IN.find(words)?.entry.name;
  if (taken !== undefined) return `conflicts with the built-in command "${taken}"`;
  return BUILT_IN.wordsAfter(words).size > 0 ? 'is a built-in group of commands' : undefined;
}

function fieldProblem(command: Fields): string | undefined {
  if (typeof command['synopsis'] !== 'string') return 'has no synopsis';
  if (typeof command['run'] !== 'function') return 'has no function "run"';
  const wrong = OPTIONAL_TEXTS.find((key) => typeof (command[key] ?? '') !== 'string');
  return wrong === undefined ? undefined : `needs a string as "${wrong}"`;
}

function flagsProblem(flags: unknown): string | undefined {
  if (!isObject(flags) && !Array.isArray(flags)) return 'needs an object as "flags"';
  for (const [name, spec] of Object.entries(flags)) {
    if (!FLAG_NAME.test(name)) return `has a flag with the invalid name ${inspect(name)}`;
    if (RESERVED_FLAGS.has(name)) return `redefines -${name}, which every command has`;
    if (!isObject(spec) || !FLAG_KINDS.includes(spec['kind']) || typeof spec['usage'] !== 'string') {
      return `needs a usage text and a kind (${FLAG_KINDS.join(', ')}) for -${name}`;
    }
  }
  return undefined;
}
