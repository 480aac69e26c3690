import type { Allocation } from '@steppe/api';
import { awaitHealthy, unlessMissing, unlessNodeAway } from '@steppe/api/internal';
import { describeVolume, readVolumeStatus, revertDump, type Session, type VolumeAddress } from '@steppe/apps/internal';
import { LOAD_TASK } from '@steppe/domain/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { groupOf } from './job-volumes.js';

const POLL_MS = 500;
/** A job that has waited for long may be in the longest delay of its rescheduling. */
const PLACEMENT_MS = 90_000;

/**
 * Waits until the main tasks of an allocation run on a released volume, which shows that any dump has been loaded.
 * @returns that allocation
 * @throws if one fails first, or if none is placed
 */
export async function awaitUser(
  session: Pick<Session, 'client' | 'signal'>,
  volume: VolumeAddress,
): Promise<Allocation> {
  const { client, signal } = session;
  const clock = new SystemClock();
  const seen = new Set<string>();
  for (let deadline = clock.monotonic() + PLACEMENT_MS; clock.monotonic() < deadline; ) {
    const users = (await unlessNodeAway(readVolumeStatus(session, volume)))?.Allocations ?? [];
    for (const id of users) seen.add(id);
    if (users.length > 0) deadline = clock.monotonic() + PLACEMENT_MS;
    for (const id of seen) {
      const allocation = await unlessMissing(client.get('/v1/allocation/{id}', { id }));
      if (allocation === undefined) continue;
      const states = allocation.TaskStates ?? {};
      if (Object.values(states).some(({ Failed, Restarts }) => Failed || Restarts > 0))
        throw new Error(await handleFailure(session, volume, allocation));
      const main = (groupOf(allocation)?.Tasks ?? []).filter(({ Lifecycle }) => !Lifecycle?.Hook);
      if (main.every(({ Name }) => states[Name]?.State === 'running')) return allocation;
    }
    await sleep(clock, POLL_MS, signal && { signal });
  }
  throw new Error(`The data is in place, but no job has started on ${describeVolume(volume)}. See \`steppe doctor\`.`);
}

/** Waits until the allocations on released volumes are healthy, because only then they get requests. */
export async function awaitService(
  session: Pick<Session, 'client' | 'signal'>,
  volumes: readonly VolumeAddress[],
): Promise<void> {
  const users = new Map<string, Allocation>();
  for (const volume of volumes) {
    const user = await awaitUser(session, volume);
    users.set(user.ID, user);
  }
  const { client, signal = new AbortController().signal } = session;
  for (const { ID, Namespace } of users.values()) {
    await awaitHealthy(client, { id: ID, namespace: Namespace, signal }).catch((cause: unknown) => {
      signal.throwIfAborted();
      throw new Error(
        `The data is in place, but allocation ${ID.slice(0, 8)} does not serve it: ${errorMessage(cause)}. \`steppe alloc status -namespace=${Namespace} ${ID.slice(0, 8)}\` shows why.`,
        { cause },
      );
    });
  }
}

/** Undoes the restore of a dump that cannot be loaded. @returns what has happened */
async function handleFailure(
  session: Pick<Session, 'client' | 'signal'>,
  volume: VolumeAddress,
  { ID, Namespace }: Allocation,
): Promise<string> {
  const target = `-namespace=${Namespace} ${ID.slice(0, 8)}`;
  if (!(await readVolumeStatus(session, volume)).HasDump)
    return `The data is in place, but a task on ${describeVolume(volume)} has failed. \`steppe alloc status ${target}\` shows why.`;
  const outcome = (await revertDump(session, volume)) ? 'has its earlier files again' : 'has no usable data';
  return `The dump could not be loaded, so ${describeVolume(volume)} ${outcome}. \`steppe alloc logs -stderr -task=${LOAD_TASK} ${target}\` shows why. \`steppe backups restore -backup=ID\` tries another backup.`;
}
