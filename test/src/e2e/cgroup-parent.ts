import { afterAll, beforeAll } from '@jest/globals';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';

/** Removes the cgroups that an agent has made for its `cgroup_parent`, once its tasks have ended. */
export function removeCgroupParent(parent: string): void {
  const groups = ['cpuset', 'cpu', 'memory', 'freezer', 'pids'].flatMap((controller) =>
    ['share', 'reserve', ''].map((group) => join(controller, parent, group)),
  );
  const slices = ['share.slice', 'reserve.slice', ''].map((group) => join(`${parent}.slice`, group));
  for (const path of [...groups, ...slices].map((group) => join('/sys/fs/cgroup', group))) {
    if (existsSync(path)) rmdirSync(path);
  }
}

/** Keeps `leave -uninstall` in this suite from removing the default parent, which the agents of other tests use. */
export function holdDefaultCgroupParent(): void {
  const parent = existsSync('/sys/fs/cgroup/memory') ? 'memory/nomad' : 'nomad.slice';
  const placeholder = join('/sys/fs/cgroup', parent, `held-${randomUUID()}`);
  beforeAll(() => void mkdirSync(placeholder, { recursive: true }));
  afterAll(() => rmdirSync(placeholder));
}
