import { captureProgram, type CaptureOptions } from '@steppe/runtime/internal';
import { realpathSync, statSync } from 'node:fs';

/**
 * The files of root that ssh reads as its configuration. ssh requires that they belong to root or to its user, but in a
 * user namespace root's files belong to nobody.
 */
export async function findSshConfigFiles(options: CaptureOptions): Promise<readonly string[]> {
  // `-G` connects nowhere, and reads every included file, whatever the host.
  const args = ['-G', '-v', '-o', 'CanonicalizeHostname=no', 'localhost'];
  // A node without ssh can still clone over HTTP.
  const log = await captureProgram('ssh', args, options).then(
    ({ stderr }) => stderr,
    () => '',
  );
  const paths = [...log.matchAll(/^debug1: Reading configuration data (.+)$/gm)].map(([, path = '']) => path);
  return [...new Set(paths.filter(isFileOfRoot).map((path) => realpathSync(path)))];
}

function isFileOfRoot(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats?.isFile() === true && stats.uid === 0;
}
