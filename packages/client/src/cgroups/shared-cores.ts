import { coresText } from '@steppe/values/internal';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sharedCoresDir, type CgroupHierarchy } from './cgroup-plan.js';
import { processesIn } from './task-cgroup.js';

/** Sets the cores for the tasks that have not reserved any, running ones included. @throws file system errors */
export function shareCores(place: CgroupHierarchy, cores: readonly number[]): void {
  const directory = sharedCoresDir(place);
  const file = join(directory, 'cpuset.cpus');
  const text = coresText(cores);
  if (readFileSync(file, 'utf8').trim() !== text) writeFileSync(file, text);
  if (place.version === 1 && cores.length < place.cores.length) gather(place, directory);
}

/** Moves tasks that an earlier release started into the shared cgroup, which that release did not have. */
function gather({ root, parent }: CgroupHierarchy, directory: string): void {
  const tasks = join(root, 'freezer', parent);
  const known = new Set(processesIn(directory));
  for (const { name } of readdirSync(tasks, { withFileTypes: true }).filter((entry) => entry.isDirectory())) {
    if (existsSync(join(root, 'cpuset', parent, 'reserve', name))) continue;
    for (const pid of processesIn(join(tasks, name)).filter((each) => !known.has(each))) {
      try {
        writeFileSync(join(directory, 'cgroup.procs'), `${pid}`);
      } catch {
        // The process has exited in the meantime.
      }
    }
  }
}
