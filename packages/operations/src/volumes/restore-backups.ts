// Chooses the backups of some volumes, and restores them.
import type { Job, NodeListStub } from '@steppe/api';
import {
  createSuccessor,
  findTarget,
  forgetSteps,
  restoreVolumes,
  type KnownVolume,
  type Restoration,
  type Target,
  type VolumeAddress,
} from '@steppe/apps/internal';
import { DUMP_FILE, LOAD_TASK, parseAppVolume } from '@steppe/domain/internal';
import { encodeTarHeader, TAR_END, tarPadding } from '@steppe/runtime/internal';
import { goQuote } from '@steppe/values';
import { randomUUID } from 'node:crypto';
import { CLUSTER_FILE, contentOf, describeFile, parseHostVolumeFile, volumeFile } from '../backups/repository.js';
import type { Chunks } from '../backups/restic-process.js';
import { describeUnreadable, type BackupListing, type Restic, type StoredBackup } from '../backups/restic.js';
import { findLoader } from './job-volumes.js';
import type { TransferSession } from './transfer-session.js';

/** Names a volume in the repository. Without an origin, it stands for every volume that has had the name. */
interface SavedName {
  readonly name: string;
  readonly namespace: string;
  readonly origin?: string | undefined;
}

export interface WantedVolume extends SavedName {
  /** The registered volumes of this name and origin. There are none if the volume was deleted. */
  readonly line: readonly KnownVolume[];
  /** The volumes whose backups would do, the best first. */
  readonly sources: readonly SavedName[];
  /** The current versions of the jobs that write to it. */
  readonly jobs: readonly Job[];
}

export interface PlannedRestore extends Target {
  readonly wanted: WantedVolume;
  readonly backup: StoredBackup;
}

export interface RestorePlan {
  readonly restores: readonly PlannedRestore[];
  /** The volumes that have no good backup, or only a dump that nothing would load. */
  readonly unsaved: readonly WantedVolume[];
  /** The message with which to refuse the plan, if it leaves out such a dump. */
  readonly refusal: string | undefined;
}

function isBackupOf({ name, namespace, origin }: SavedName, { file }: StoredBackup): boolean {
  const owner = parseAppVolume(name);
  if (owner !== undefined && file === volumeFile({ namespace, app: owner.app, volume: owner.name })) return true;
  const saved = parseHostVolumeFile(file);
  return saved?.name === name && saved.namespace === namespace && saved.origin === (origin ?? saved.origin);
}

/**
 * Chooses a backup for each volume.
 * @param chosen - a backup that the user has named, which may be torn. The other volumes get those nearest to it.
 * `latest` gives each volume its newest good backup, and `together` those of the last run that has saved all of them.
 */
export function planRestore(
  all: readonly WantedVolume[],
  { backups, unreadable, nodes }: BackupListing & { readonly nodes: readonly NodeListStub[] },
  chosen: StoredBackup | 'latest' | 'together',
): RestorePlan {
  if (typeof chosen === 'string' && unreadable.length > 0)
    throw new Error(`${describeUnreadable(unreadable)}, so the latest backup may be missing. Try again, or name one.`);
  const usable = backups.filter((each) => !each.isTorn || each === chosen);
  const choices = all.map(({ sources }) => {
    const lists = sources.map((source) => usable.filter((each) => isBackupOf(source, each)));
    return lists.find((list) => list.some((each) => each === chosen)) ?? lists.find(({ length }) => length > 0) ?? [];
  });
  if (typeof chosen !== 'string' && !choices.flat().includes(chosen))
    throw new Error(
      `That is a backup of ${describeFile(chosen.file)}. ${chosen.file === CLUSTER_FILE ? '`steppe init -restore` restores that' : 'To restore other data, name its owner with -from'}.`,
    );
  const newestMs = choices.flatMap((list) => list.at(-1)?.timeMs ?? []);
  const timeMs =
    typeof chosen !== 'string' ? chosen.timeMs : chosen === 'latest' ? Math.max(...newestMs) : Math.min(...newestMs);
  const distanceOf = (backup: StoredBackup): number => Math.abs(backup.timeMs - timeMs);
  const planned = all.flatMap((wanted, at): PlannedRestore[] => {
    const [backup] = (choices[at] ?? []).toSorted((a, b) => distanceOf(a) - distanceOf(b));
    return backup === undefined ? [] : [{ wanted, backup, ...findTarget(wanted.line, nodes) }];
  });
  const restores = planned.filter((each) => !lacksLoader(each));
  const dump = planned.find(lacksLoader);
  return {
    restores,
    unsaved: all.filter((each) => !restores.some(({ wanted }) => wanted === each)),
    refusal:
      dump &&
      `Nothing was changed, because ${nameBackup(dump.backup)} is a dump, and the job ${goQuote(dump.wanted.jobs[0]?.ID ?? '')} has no prestart task ${LOAD_TASK} to load it. Add that task, or get the dump with \`steppe backups fetch\`.`,
  };
}

/** Whether a job would start without loading its dump. If no job is known, the dump waits in the volume for one. */
const lacksLoader = ({ backup, wanted: { jobs } }: PlannedRestore): boolean =>
  parseHostVolumeFile(backup.file)?.kind === 'dump' &&
  jobs.length > 0 &&
  jobs.flatMap(({ TaskGroups }) => TaskGroups ?? []).every(({ Tasks }) => findLoader(Tasks ?? []) === undefined);

/**
 * @param nodeId - the node that gets the successors of lost volumes
 * @returns the filled volumes, in the order of the plan
 */
export async function applyRestores(
  session: TransferSession,
  restic: Pick<Restic, 'read'>,
  planned: readonly PlannedRestore[],
  nodeId: string,
): Promise<readonly VolumeAddress[]> {
  const restorations: Restoration[] = [];
  for (const { wanted, backup, volume, predecessor } of planned) {
    const saved = parseHostVolumeFile(backup.file);
    const isOwn = saved?.name === wanted.name && saved.namespace === wanted.namespace;
    const origin = wanted.origin ?? (isOwn ? saved.origin : randomUUID());
    const content = (): Chunks => session.track(`Restoring the ${contentOf(backup.file)}`, restic.read(backup));
    restorations.push({
      volume: volume ?? (await createSuccessor(session.client, { ...predecessor, ...wanted, origin }, nodeId)),
      predecessor,
      read: saved?.kind === 'dump' ? () => archiveOfDump(backup, content()) : content,
      takesOwner: saved?.kind === 'dump',
      source: nameBackup(backup),
    });
  }
  // Any app may have migrated a database that is replaced, and repeating a migration does no harm.
  if (restorations.some(({ takesOwner }) => takesOwner))
    for (const { Namespace, Name, SucceededSteps } of await session.client.get('/v1/steppe/apps', { namespace: '*' }))
      if (SucceededSteps.length > 0) await forgetSteps(session.clientFor(Namespace), Name);
  await restoreVolumes(session, restorations);
  return restorations.map(({ volume }) => volume);
}

/** Names a backup for the record of a restore. */
export const nameBackup = ({ id, timeMs }: StoredBackup): string =>
  `the backup ${id.slice(0, 8)} of ${new Date(timeMs).toISOString().slice(0, 16)}Z`;

async function* archiveOfDump({ bytes: size, timeMs }: StoredBackup, dump: Chunks): Chunks {
  yield encodeTarHeader({ type: 'file', name: DUMP_FILE, size, mode: 0o644, uid: 0, gid: 0, mtime: timeMs / 1_000 });
  yield* dump;
  yield Buffer.concat([tarPadding(size), TAR_END]);
}
