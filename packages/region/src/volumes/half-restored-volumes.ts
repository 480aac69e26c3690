import type { Job } from '@steppe/domain';
import { COMMAND_PART, isHalfRestored, partId } from '@steppe/domain/apps/internal';
import { isSameRelease, parseAppVolume } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { APPS, HOST_VOLUMES, jobKey } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { readJob } from '../scheduling/job-rows.js';

/** Keeps every job off a volume that a restore has not finished, except the one-off command that restores it. @throws APP_CONFLICT */
export function requireRestoredVolumes(reader: StateReader, job: Job): void {
  const { namespace } = job;
  for (const { source, type } of job.taskGroups.flatMap(({ volumes }) => Object.values(volumes))) {
    const owner = type === 'host' ? parseAppVolume(source) : undefined;
    if (owner === undefined || [job.id, job.parentId].includes(partId(owner.app, COMMAND_PART))) continue;
    const entries = reader.get(APPS, jobKey({ namespace, id: owner.app }))?.volumes ?? [];
    const ids = entries.filter((each) => each.source === source).map(({ id }) => id);
    // Only a record with several IDs for one source can be half restored. That is rare, so other jobs skip the search
    // of all volumes.
    if (ids.length < 2) continue;
    const volume = [...reader.rows(HOST_VOLUMES)].find((each) => each.namespace === namespace && each.name === source);
    if (!isHalfRestored(ids, volume) || startsNothing(job, readJob(reader, job))) continue;
    throw regionError(
      'APP_CONFLICT',
      `the restore of the volume ${source} is unfinished: repeat \`steppe app volume restore -replace ${owner.name}\` for the app "${owner.app}", or run \`steppe deploy -new-volumes\` to start with whatever it holds`,
    );
  }
}

const startsNothing = (job: Job, existing: Job | undefined): boolean =>
  isSameRelease(existing, job) &&
  (job.stop || existing?.stop === false) &&
  job.taskGroups.every(({ count = 1 }, at) => count <= (existing?.taskGroups[at]?.count ?? 1));
