import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Problem } from '../errors.js';
import type { Exposure } from '../plan/units.js';
import type { SetupHost } from './setup-host.js';

const WRITABLE_BY_ALL = 0o002;
const WRITABLE_BY_GROUP = 0o020;
const STICKY = 0o1000;

/** In a user namespace, the root directory may belong to somebody else. */
const isRoot = (uid: number): boolean => uid === 0 || uid === statSync('/').uid;

/** Root must not run an agent from a directory in which another user could have planted a configuration or a link. */
export function checkDirectoryTrust(directory: string, { uid, environment }: SetupHost): readonly Problem[] {
  if (uid !== 0) return [];
  const invoker = Number(environment['SUDO_UID']);
  for (const [depth, path] of listAncestry(directory).entries()) {
    const { uid: owner, mode } = statSync(path);
    // The sticky bit protects an entry that exists, or that root creates, but lets others add their own.
    const isShielded = (mode & STICKY) !== 0 && (depth > 0 || !existsSync(directory));
    const isOpen = (mode & WRITABLE_BY_ALL) !== 0 && !isShielded;
    if ((isRoot(owner) || owner === invoker) && !isOpen) continue;
    const reason = isOpen ? 'Every user can write to' : `Another user (${owner}) owns`;
    return [
      {
        cause: `${reason} ${path}.`,
        remedy: 'Choose a directory of root with -dir, or run this command as an ordinary user.',
      },
    ];
  }
  return [];
}

/** Where a user other than root could replace a file: at the file itself, or at a directory above it. */
export function findExposure(file: string): Exposure | undefined {
  for (const path of listAncestry(file)) {
    const { uid: owner, mode } = statSync(path);
    if (!isRoot(owner)) return { path, owner };
    if ((mode & (WRITABLE_BY_GROUP | WRITABLE_BY_ALL)) !== 0) return { path };
  }
  return undefined;
}

/** The existing entries on a path, innermost first, with links resolved. */
function listAncestry(path: string): readonly string[] {
  if (!existsSync(path)) return listAncestry(dirname(path));
  const real = realpathSync(path);
  return real === '/' ? [real] : [real, ...listAncestry(dirname(real))];
}
