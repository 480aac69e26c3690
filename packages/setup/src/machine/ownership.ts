import { isRootOwner } from '@steppe/runtime/internal';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Problem } from '../errors.js';
import type { SetupHost } from './setup-host.js';

const WRITABLE_BY_ALL = 0o002;
const STICKY = 0o1000;

/** Root must not run an agent from a directory in which another user could have planted a configuration or a link. */
export function checkDirectoryTrust(directory: string, { uid, environment }: SetupHost): readonly Problem[] {
  if (uid !== 0) return [];
  const invoker = Number(environment['SUDO_UID']);
  for (const [depth, path] of listAncestry(directory).entries()) {
    const { uid: owner, mode } = statSync(path);
    // The sticky bit protects an entry that exists, or that root creates, but lets others add their own.
    const isShielded = (mode & STICKY) !== 0 && (depth > 0 || !existsSync(directory));
    const isOpen = (mode & WRITABLE_BY_ALL) !== 0 && !isShielded;
    if ((isRootOwner(owner) || owner === invoker) && !isOpen) continue;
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

/** The existing entries on a path, innermost first, with links resolved. */
function listAncestry(path: string): readonly string[] {
  if (!existsSync(path)) return listAncestry(dirname(path));
  const real = realpathSync(path);
  return real === '/' ? [real] : [real, ...listAncestry(dirname(real))];
}
