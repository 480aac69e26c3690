import type { CliCommand } from '@steppe/extension';
import type { CliIo } from '../shared/cli-io.js';
import { BUILT_IN, withoutReservedPrefix, type LoadedTable } from './command-table.js';

/** Teams give these names to commands of their own too, and the built-in command must not run in place of theirs. */
const OFTEN_COLLIDES =
  /^(?:app|backups?|connection|deploy|events|extension|ingress|job logs|leave|machine|node evict|notifications|port-forward|tls ca rotate|upgrade|volume (?:deregister|detach|snapshot))(?: |$)/;

/**
 * The commands among which to look for a command line. Core commands load no extensions. The other built-in ones load them in
 * another process, which only tells whether one has the same name. So no extension can break either kind.
 * @param own - the commands of the program
 */
export async function loadCommandTable(
  argv: readonly string[],
  { environment, probeExtensions }: Pick<CliIo, 'environment' | 'probeExtensions'>,
  own: readonly CliCommand[],
): Promise<LoadedTable> {
  const paths = environment['STEPPE_EXTENSIONS'] ?? '';
  if ((paths === '' && own.length === 0) || !isOpenName(argv)) return { table: BUILT_IN, problems: [], collisions: [] };
  const { extendTable } = await import('../extensions/extended-table.js');
  const probed = BUILT_IN.find(argv) === undefined ? undefined : await probeExtensions?.(paths);
  const { usable = paths, problems = [] } = probed ?? {};
  const loaded = await extendTable(own, usable);
  return { ...loaded, problems: [...problems, ...loaded.problems] };
}

/** Whether a command line is looked for among the commands of `STEPPE_EXTENSIONS`. */
export const loadsExtensions = (argv: readonly string[], environment: CliIo['environment']): boolean =>
  (environment['STEPPE_EXTENSIONS'] ?? '') !== '' && isOpenName(argv);

function isOpenName(argv: readonly string[]): boolean {
  const builtIn = BUILT_IN.find(argv)?.entry.name;
  return withoutReservedPrefix(argv) === undefined && (builtIn === undefined || OFTEN_COLLIDES.test(builtIn));
}
