import { PROCESSES } from '@steppe/runtime/internal';
import { opendir, readlink } from 'node:fs/promises';
import { listNames, readText } from '../host/text-reader.js';

/** Finds out which sockets the processes of one allocation hold. */
export class SocketOwners {
  /** Descriptor paths by inode, from the last search. Checking them again saves most searches. */
  #known = new Map<string, string>();

  /**
   * @param listPids - the processes to search, together with their descendants
   * @returns the inodes that they have open
   */
  async findHeld(
    inodes: readonly string[],
    listPids: () => Promise<readonly number[]>,
    signal: AbortSignal,
  ): Promise<ReadonlySet<string>> {
    const missing = new Set(inodes);
    const found = new Map<string, string>();
    const check = async (path: string): Promise<void> => {
      const inode = /^socket:\[(\d+)\]$/.exec(await readlink(path).catch(() => ''))?.[1] ?? '';
      if (missing.delete(inode)) found.set(inode, path);
    };
    for (const path of this.#known.values()) await check(path);
    if (missing.size > 0) {
      for await (const path of listDescriptors(await listPids())) {
        signal.throwIfAborted();
        await check(path);
        if (missing.size === 0) break;
      }
    }
    this.#known = found;
    return new Set(found.keys());
  }
}

async function* listDescriptors(roots: readonly number[]): AsyncGenerator<string> {
  const pids = new Set(roots.map(String));
  for (const pid of pids) {
    const directory = `${PROCESSES}/${pid}`;
    try {
      for await (const { name } of await opendir(`${directory}/fd`)) yield `${directory}/fd/${name}`;
    } catch {
      // The process has ended, or belongs to another user.
    }
    for (const thread of await listNames(`${directory}/task`).catch(() => [])) {
      const children = await readText(`${directory}/task/${thread}/children`).catch(() => '');
      for (const child of children.match(/\d+/g) ?? []) pids.add(child);
    }
  }
}
