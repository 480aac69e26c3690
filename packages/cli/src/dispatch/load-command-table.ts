import type { CliCommand } from '@steppe/extension';
import type { CliIo } from '../shared/cli-io.js';
import { BUILT_IN, withoutReservedPrefix, type LoadedTable } from './command-table.js';

/**
 * Teams often give these names to their own commands, and a built-in command must not run in place of one of theirs.
 */
const OFTEN_COLLIDES =
  /^(?:app|backups?|connection|deploy|events|extension|ingress|job logs|leave|machine|node evict|notifications|port-forward|tls ca rotate|upgrade|volume (?:deregister|detach|snapshot))(?: |$)/;

/**
 * Loads the commands among which a command line is looked up. Core commands load no extensions. Other built-in commands
 * load them in a child process, which only reports name collisions. So a broken extension cannot break a built-in
 * command.
 * @param own - the commands that a custom program adds
 */
export async function loadCommandTable(
  argv: readonly string[],
  { environment, probeExtensions }: Pick<CliIo, 'environment' | 'probeExtensions'>,
  own: readonly CliCommand[],
): Promise<LoadedTable> {
  const paths = environment['STEPPE_EXTENSIONS'] ?? '';
  if ((paths === '' && own.length === 0) || !mayBeExtended(argv))
    return { table: BUILT_IN, problems: [], collisions: [] };
  const { extendTable } = await import('../extensions/extended-table.js');
  const probed = BUILT_IN.find(argv) === undefined ? undefined : await probeExtensions?.(paths);
  const { usable = paths, problems = [] } = probed ?? {};
  const loaded = await extendTable(own, usable);
  return { ...loaded, problems: [...problems, ...loaded.problems] };
}

/** Whether a command line is looked for among the commands of `STEPPE_EXTENSIONS`. */
export const loadsExtensions = (argv: readonly string[], environment: CliIo['environment']): boolean =>
  (environment['STEPPE_EXTENSIONS'] ?? '') !== '' && mayBeExtended(argv);

function mayBeExtended(argv: readonly string[]): boolean {
  const builtIn = BUILT_IN.find(argv)?.entry.name;
  return withoutReservedPrefix(argv) === undefined && (builtIn === undefined || OFTEN_COLLIDES.test(builtIn));
}
