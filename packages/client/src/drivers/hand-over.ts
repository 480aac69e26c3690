import { basename, dirname } from 'node:path';
import { chownTree } from '../alloc-fs/chown-tree.js';
import { openBelow, using } from '../alloc-fs/directory.js';
import { isPrivateDirReserved } from '../alloc-fs/private-dir.js';
import { OWN_FOLDER, PRIVATE_DIR } from '../alloc-fs/records.js';
import { SECRETS_DIR } from '../alloc-fs/secrets-mounts.js';
import type { ProcessUser } from './process-user.js';

/** Group members may create files but remove only their own. */
const STICKY = 0o1775;

/**
 * Makes the task's user the owner of the task directory's contents. After the first start, the task creates all files
 * itself, and only `secrets` can be new: it is in memory, and empty after a reboot.
 */
export async function handOver(taskDir: string, user: ProcessUser): Promise<void> {
  await using(openBelow(dirname(taskDir), [basename(taskDir)]), async (task) => {
    const { uid, mode } = task.stats;
    if ((mode & 0o7777) === STICKY) return chownTree(task, SECRETS_DIR, user);
    const kept = isPrivateDirReserved(taskDir) ? [OWN_FOLDER, PRIVATE_DIR] : [OWN_FOLDER];
    for (const name of task.names()) if (!kept.includes(name.toString())) await chownTree(task, name, user);
    // Changed last, because the mode marks the rest as done.
    task.chown({ uid, gid: user.gid });
    task.chmod(STICKY);
  });
}
