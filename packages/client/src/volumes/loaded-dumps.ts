import type { Task, TaskGroup } from '@steppe/domain';
import { DUMP_FILE, LOAD_TASK } from '@steppe/domain/internal';
import { syncDirectory } from '@steppe/runtime/internal';
import { Directory, ifPresent, using } from '../alloc-fs/directory.js';
import { flushTree } from '../alloc-fs/flush-tree.js';
import { discardPrevious } from './transfer/volume-stage.js';
import { taskMounts, type VolumeMountsInput } from './volume-mounts.js';

const findLoadTask = ({ tasks }: TaskGroup): Task | undefined =>
  tasks.find(({ name, lifecycle }) => name === LOAD_TASK && lifecycle?.hook === 'prestart' && !lifecycle.sidecar);

/**
 * Deletes a restored dump before a main task starts, which shows that the load task has succeeded. A later start would
 * otherwise load it again, and discard what was written since.
 */
export async function discardLoadedDump(input: VolumeMountsInput): Promise<void> {
  const task = findLoadTask(input.group);
  if (task === undefined || input.task.lifecycle?.hook) return;
  for (const { source, readOnly } of taskMounts({ ...input, task })) {
    const volume = readOnly ? undefined : ifPresent(() => Directory.open(source));
    if (volume === undefined) continue;
    await using(volume, async () => {
      if (volume.lstat(DUMP_FILE) === undefined) return;
      await flushTree(source);
      await volume.unlink(DUMP_FILE);
      await syncDirectory(volume.pinnedPath);
      await discardPrevious(volume);
    });
  }
}
