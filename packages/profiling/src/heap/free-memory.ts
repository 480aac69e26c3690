import { readFile } from 'node:fs/promises';
import { freemem, platform, totalmem } from 'node:os';
import { posix } from 'node:path';

/** The controller's name in `/proc/self/cgroup`, its mount point and its files, for cgroup v2 and v1. */
const LAYOUTS = [
  { controller: '', root: '/sys/fs/cgroup', limit: 'max', usage: 'current', cache: 'inactive_file' },
  {
    controller: 'memory',
    root: '/sys/fs/cgroup/memory',
    limit: 'limit_in_bytes',
    usage: 'usage_in_bytes',
    cache: 'total_inactive_file',
  },
] as const;

const readOrEmpty = (path: string): Promise<string> => readFile(path, 'utf8').catch(() => '');

/**
 * The bytes that this process can still take: the least that the machine, its cgroup and the ancestors of that have left.
 * `process.availableMemory` ignores the ancestors, and counts the page cache as used.
 */
export async function readFreeMemory(read = readOrEmpty): Promise<number> {
  // macOS keeps next to nothing free, and compresses pages when it needs some.
  let free = platform() === 'darwin' ? totalmem() / 2 : freemem();
  const lines = (await read('/proc/self/cgroup')).split('\n').map((line) => line.split(':'));
  for (const { controller, root, limit, usage, cache } of LAYOUTS) {
    const segments =
      lines
        .find(([, names]) => names?.split(',').includes(controller))
        ?.slice(2)
        .join(':')
        .split('/') ?? [];
    for (let depth = segments.length; depth > 0; depth -= 1) {
      const readValue = (name: string): Promise<string> =>
        read(posix.join(root, ...segments.slice(0, depth), `memory.${name}`));
      const [limitText, usageText, statistics] = await Promise.all([
        readValue(limit),
        readValue(usage),
        readValue('stat'),
      ]);
      const cached =
        statistics
          .split('\n')
          .find((line) => line.startsWith(`${cache} `))
          ?.split(' ')[1] ?? 0;
      if (Number(limitText) > 0) free = Math.min(free, Number(limitText) - Number(usageText) + Number(cached));
    }
  }
  return Math.max(0, free);
}
