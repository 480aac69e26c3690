import type { CliCommand } from '@steppe/extension';
import type { ExtensionSource } from '@steppe/extension/internal';
import { errorMessage } from '@steppe/values';
import { delimiter } from 'node:path';
import { CommandTable } from '../dispatch/command-table.js';
import { oneLine } from '../format/control-characters.js';
import { checkCommand } from './check-command.js';
import { commandEntry } from './command-entry.js';

/** A command with the extension that it comes from, as messages name it. */
interface Contributed {
  readonly command: CliCommand;
  readonly origin: string;
}

const PROGRAM = 'this program';

/**
 * Adds the commands of the program and of extensions to the built-in ones. Whatever is broken is left out and reported, and
 * does not affect the rest.
 * @param paths - the value of `STEPPE_EXTENSIONS`
 */
export async function extendTable(
  own: readonly CliCommand[],
  paths: string,
): Promise<{ readonly table: CommandTable; readonly problems: readonly string[] }> {
  const problems: string[] = [];
  const offered = own.map((command) => ({ command, origin: PROGRAM }));
  for (const path of new Set(paths.split(delimiter).filter((each) => each !== ''))) {
    for (const source of await loadSources(path, problems)) offered.push(...(await loadContributed(source, problems)));
  }
  const accepted = new Map<string, Contributed>();
  for (const { command, origin } of offered) {
    try {
      checkCommand(command);
      const earlier = accepted.get(command.name);
      if (earlier !== undefined) throw new Error(`"${command.name}" is already a command of ${earlier.origin}`);
      accepted.set(command.name, { command, origin });
    } catch (error) {
      problems.push(`Ignoring a command of ${origin}: ${errorMessage(error)}`);
    }
  }
  const all = [...accepted.values()];
  const entries = all.map(({ command, origin }) => commandEntry(command, origin === PROGRAM ? '' : `${origin}: `));
  return { table: new CommandTable(entries, new Map(all.flatMap(groupSynopsisOf))), problems };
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
    // On demand, because a program with only its own commands may not have the container installed.
    const { loadCommands } = await import('./load-commands.js');
    return (await loadCommands(source)).map((command) => ({ command, origin }));
  } catch (error) {
    problems.push(`Ignoring ${origin}: ${errorMessage(error).replace(`${origin}: `, '')}`);
    return [];
  }
}

function groupSynopsisOf({ command: { name, groupSynopsis } }: Contributed): readonly (readonly [string, string])[] {
  return groupSynopsis === undefined ? [] : [[name.split(' ').slice(0, -1).join(' '), oneLine(groupSynopsis)]];
}
