import type { Task } from '@steppe/domain';
import { findUser } from '../drivers/process-user.js';
import type { DriverAbilities } from '../drivers/task-surroundings.js';
import type { AllocFolders } from './alloc-folders.js';

interface AdmittedTask {
  readonly task: Task;
  readonly abilities: DriverAbilities;
}

/** Gives tasks that run as other users access to their folders. */
export async function admitUsers(
  folders: AllocFolders,
  allocId: string,
  tasks: readonly AdmittedTask[],
): Promise<void> {
  const isContained = ({ abilities }: AdmittedTask): boolean => abilities.fileSystem === 'own';
  const contained = tasks.filter(isContained);
  const isShared = tasks.some((each) => each.task.user !== '' && !isContained(each));
  if (isShared) await folders.share(allocId);
  if (contained.length === 0) return;
  const names = contained.map(({ task }) => task.name);
  await folders.open(allocId, names, { isPrivate: !isShared });
  for (const { task, abilities } of contained) {
    if (abilities.defaultUser === undefined || process.getuid?.() !== 0) continue;
    // The driver reports a user who cannot be found.
    const user = await findUser(task.user || abilities.defaultUser).catch(() => undefined);
    if (user !== undefined) await folders.handOver?.(allocId, task.name, user);
  }
}
