import type { ProcessId } from '@steppe/runtime';
import { PROCESSES, processId } from '@steppe/runtime/internal';
import { readdir, readFile, readlink } from 'node:fs/promises';

/**
 * Finds a process of a task that may use the name server, without its driver. Such a task has a mount namespace, in which
 * files of its allocation are mounted elsewhere. Its environment would not tell, because many servers overwrite theirs.
 */
export async function findTaskProcess(allocIds: ReadonlySet<string>): Promise<ProcessId | undefined> {
  const isOfAllocation = (path = ''): boolean => path.split('/').some((part) => allocIds.has(part));
  const own = await readlink(`${PROCESSES}/self/ns/mnt`);
  for (const pid of (await readdir(PROCESSES)).map(Number).filter(Number.isInteger)) {
    // A process may end at any time.
    const namespace = await readlink(`${PROCESSES}/${pid}/ns/mnt`).catch(() => own);
    if (namespace === own) continue;
    const mounts = await readFile(`${PROCESSES}/${pid}/mountinfo`, 'utf8').catch(() => '');
    for (const line of mounts.split('\n')) {
      const [source, target] = line.split(' ').slice(3);
      if (isOfAllocation(source) && !isOfAllocation(target)) return processId(pid);
    }
  }
  return undefined;
}
