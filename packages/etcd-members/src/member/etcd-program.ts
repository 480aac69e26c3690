import { accessSync, constants } from 'node:fs';
import { delimiter, isAbsolute, join } from 'node:path';
import { readEtcdVersion } from '../supervisor/etcd-version.js';
import type { EtcdCommand } from '../supervisor/supervisor-messages.js';
import { OLDEST_ETCD } from '../versions/oldest-etcd.js';
import { isTooOld } from '../versions/upgrade-rules.js';

/**
 * Finds the etcd binary and checks its version.
 * @param program - name or absolute path
 * @param path - directories to search, in the format of `PATH`
 * @throws an `Error` that says what to install
 */
export async function findEtcd(program: string, path: string): Promise<Pick<EtcdCommand, 'program' | 'version'>> {
  const candidates = isAbsolute(program)
    ? [program]
    : path.split(delimiter).map((directory) => join(directory, program));
  const found = candidates.find(isExecutable);
  if (found === undefined) {
    const place = isAbsolute(program)
      ? `${program} is missing or not executable`
      : `the program "${program}" is not in ${path}`;
    throw new Error(
      `a region with several servers requires etcd, but ${place}: install etcd ${OLDEST_ETCD} or newer (Debian's package is etcd-server), or set server.state.etcd.program`,
    );
  }
  const version = await readEtcdVersion(found);
  if (isTooOld(version)) {
    const message = `${found} is etcd ${version}: install etcd ${OLDEST_ETCD} or newer`;
    throw Object.assign(new Error(message), { code: 'ETCD_TOO_OLD' });
  }
  return { program: found, version };
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
