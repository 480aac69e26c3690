import { realpathSync, statSync } from 'node:fs';
import { runProcess, type ProcessOptions } from './run-process.js';

/**
 * The files of root that ssh reads as its configuration. ssh requires that they belong to root or to its user, but in a
 * user namespace root's files belong to nobody.
 */
export async function findSshConfigFiles(options: ProcessOptions): Promise<readonly string[]> {
  // `-G` connects nowhere, and reads every included file, whatever the host.
  const command = ['ssh', '-G', '-v', '-o', 'CanonicalizeHostname=no', 'localhost'] as const;
  // A node without ssh can still clone over HTTP.
  const log = await runProcess(command, options).then(
    ({ problems }) => problems,
    () => '',
  );
  const paths = [...log.matchAll(/^debug1: Reading configuration data (.+)$/gm)].map(([, path = '']) => path);
  return [...new Set(paths.filter(isFileOfRoot).map((path) => realpathSync(path)))];
}

function isFileOfRoot(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats?.isFile() === true && stats.uid === 0;
}
