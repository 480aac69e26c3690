// Saves a volume that belongs to no app: the dump of the job that runs on it, or else its files.
import type { Allocation, Task } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { execIn, readVolume, readVolumeStatus, type BackupRecord, type KnownVolume } from '@steppe/apps/internal';
import { LOAD_TASK, SAVE_ACTION } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { findLoader, groupOf, mountedSources } from '../../volumes/job-volumes.js';
import { hostVolumeFile } from '../repository.js';
import type { Chunks } from '../restic-process.js';
import type { Saving } from './saving.js';

type Command = Parameters<typeof execIn>[1];

export async function saveVolume(saving: Saving, volume: KnownVolume): Promise<BackupRecord> {
  const { Allocations: users, IsHeld, HasDump } = await readVolumeStatus(saving, volume);
  if (HasDump)
    throw new Error(
      'Its restore is unfinished, because its job has not loaded the dump. If the load fails, run `steppe backups restore -cancel JOB`.',
    );
  for (const id of IsHeld ? [] : (users ?? [])) {
    const allocation = await unlessMissing(saving.client.get('/v1/allocation/{id}', { id }));
    // Whoever may only read a volume must not decide what its backups contain.
    const command = allocation && findSaveCommand(allocation, volume.name);
    if (command === undefined) continue;
    await saving.store(hostVolumeFile(volume, 'dump'), () => readDump(saving, command));
    return {};
  }
  await saving.store(hostVolumeFile(volume, 'tar'), (onTorn) =>
    readVolume(saving, volume, { onReport: ({ Torn }) => Torn && onTorn(Torn) }),
  );
  return {};
}

/**
 * Finds the command that dumps a volume, if its task runs.
 * @throws if the job could not load that dump
 */
export function findSaveCommand(allocation: Allocation, source: string): Command | undefined {
  const tasks = groupOf(allocation)?.Tasks ?? [];
  const sourcesOf = (task: Task | undefined): readonly string[] => mountedSources(allocation, task);
  const task = tasks.find(({ Actions }) => Actions?.some(({ Name }) => Name === SAVE_ACTION));
  const action = task?.Actions?.find(({ Name }) => Name === SAVE_ACTION);
  if (task === undefined || action === undefined) return undefined;
  const [loaded, other] = sourcesOf(findLoader(tasks));
  if ((loaded === undefined || other !== undefined) && sourcesOf(task).includes(source))
    throw new Error(
      `Its job has the action ${SAVE_ACTION}, but no prestart task ${LOAD_TASK} that mounts exactly one host volume for writing, so nothing could load the dump.`,
    );
  if (loaded !== source || allocation.TaskStates?.[task.Name]?.State !== 'running') return undefined;
  return { id: allocation.ID, task: task.Name, words: [action.Command, ...(action.Args ?? [])] };
}

async function* readDump(saving: Saving, command: Command): Chunks {
  let bytes = 0;
  try {
    for await (const chunk of execIn(saving, command)) {
      bytes += chunk.length;
      yield chunk;
    }
  } catch (error) {
    saving.report({ type: 'warning', message: errorMessage(error) });
    // oxlint-disable-next-line preserve-caught-error -- its message is the output of the command, which may hold secrets
    throw new Error(`Its action ${SAVE_ACTION} has failed. \`steppe job action\` runs it, and shows its output.`);
  }
  if (bytes === 0) throw new Error(`Its action ${SAVE_ACTION} has printed nothing.`);
}
