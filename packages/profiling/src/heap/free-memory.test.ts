import { expect, test } from '@jest/globals';
import { readFreeMemory } from './free-memory.js';

const freeWith = (files: Readonly<Record<string, string>>): Promise<number> =>
  readFreeMemory(async (path) => files[path] ?? '');

test('the tightest cgroup above the process counts, and its idle page cache is free', async () => {
  const free = await freeWith({
    '/proc/self/cgroup': '0::/system.slice/app.service\n',
    '/sys/fs/cgroup/system.slice/app.service/memory.max': 'max\n',
    '/sys/fs/cgroup/system.slice/memory.max': '1000\n',
    '/sys/fs/cgroup/system.slice/memory.current': '900\n',
    '/sys/fs/cgroup/system.slice/memory.stat': 'active_file 7\ninactive_file 300\n',
    '/sys/fs/cgroup/memory.max': '5000\n',
  });
  expect(free).toBe(400);
});

test('a container with cgroup v1 has its limit at the root', async () => {
  const free = await freeWith({
    '/proc/self/cgroup': '5:cpu,cpuacct:/docker/a\n4:memory:/docker/a\n',
    '/sys/fs/cgroup/memory/memory.limit_in_bytes': '1000\n',
    '/sys/fs/cgroup/memory/memory.usage_in_bytes': '250\n',
  });
  expect(free).toBe(750);
});
