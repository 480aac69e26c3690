// A weaker token may have written a release, and the jobs that are derived from it are registered with the caller's rights. So
// whatever grants access comes from its job, which the servers have checked, and never from its specification, which they have not.
import type { Job } from '@steppe/api';
import { splitStored } from '@steppe/domain/apps/internal';
import { appError } from '../errors.js';
import { APP_DIRECTORY, APP_TASK, codeOf, NODE_DIRECTORY } from '../jobs/app-runtime.js';
import { PART_NAME } from '../project/package-settings.js';
import { isVolumeOf, volumePrefix } from '../volumes/volume-names.js';
import type { Artifact, Runtime, VolumeMount } from './app-spec.js';
import { isAppJob, taskOf } from './deployed-job.js';

type Rights = Pick<Runtime, 'name' | 'scope' | 'isolation' | 'node' | 'artifacts' | 'storedKeys' | 'volumes'>;

export const rightsOf = (job: Job): Rights => ({
  name: job.ID,
  scope: {},
  isolation: isolationOf(job) ?? 'sandbox',
  node: nodeOf(job),
  artifacts: artifactsOf(job).filter(isUpload),
  storedKeys: splitStored(taskOf(job)?.Env).keys,
  volumes: ownVolumesOf(job),
});

/** Checks a job from which cron tasks or commands are derived. @returns warnings @throws APP_REFUSED */
export function requireDerivable(job: Job): readonly string[] {
  if (isolationOf(job) === undefined) throw editedJob(job, 'another driver, isolation or user');
  if (artifactsOf(job).some((each) => [APP_DIRECTORY, NODE_DIRECTORY].includes(each.destination) && !isUpload(each)))
    throw editedJob(job, 'code that is not an upload');
  return (taskOf(job)?.VolumeMounts ?? [])
    .filter(({ Destination }) => !ownVolumesOf(job).some(({ destination }) => destination === Destination))
    .map(
      ({ Destination }) =>
        `cron tasks and commands lack the volume at ${Destination}, which is not a writable volume of the app`,
    );
}

/** The names of its groups become paths of variables. @throws APP_REFUSED */
export function requireProcesses(job: Job): void {
  const odd = job.TaskGroups?.find(({ Name, Tasks }) => !PART_NAME.test(Name) || Tasks?.[0]?.Name !== APP_TASK);
  if (odd !== undefined) throw editedJob(job, `a group "${odd.Name}" that is no process of an app`);
}

const editedJob = ({ ID }: Job, change: string): Error =>
  appError(
    'APP_REFUSED',
    `The job "${ID}" has been edited, and has ${change}. \`steppe job history -p\` shows the edit, and \`steppe deploy\` undoes it.`,
  );

/** `undefined` unless a task of the node driver with this isolation has no more rights than the job's. */
function isolationOf(job: Job): 'sandbox' | 'process' | undefined {
  const task = taskOf(job);
  if (task?.Driver !== 'node') return undefined;
  const isolation = task.Config?.['isolation'];
  return isolation === 'sandbox' || (isolation === 'process' && !task.User) ? isolation : undefined;
}

function nodeOf(job: Job): string | undefined {
  const version = taskOf(job)?.Config?.['executable_version'];
  return typeof version === 'string' ? version : undefined;
}

const isUpload = ({ source }: Artifact): boolean => /^upload::sha256:[\da-f]{64}\/[\w.-]+$/.test(source);

const artifactsOf = (job: Job): readonly Artifact[] =>
  (taskOf(job)?.Artifacts ?? []).map(({ GetterSource, RelativeDest }) => ({
    source: GetterSource,
    destination: RelativeDest.replace(/\/$/, ''),
  }));

/** A mount names only a label. The servers have checked the source, the type and the access of the request with that label. */
const ownVolumesOf = (job: Job): readonly VolumeMount[] =>
  (taskOf(job)?.VolumeMounts ?? []).flatMap(({ Volume, Destination, ReadOnly }) => {
    const request = job.TaskGroups?.[0]?.Volumes?.[Volume];
    const isWritable = request?.Type === 'host' && !request.ReadOnly && !request.PerAlloc && !ReadOnly;
    return isWritable && isVolumeOf(volumePrefix(job.ID), request.Source)
      ? { source: request.Source, destination: Destination }
      : [];
  });

/** The names of the host volumes that belong to a job, if that is an app. */
export const ownSourcesOf = (job: Job | undefined): readonly string[] =>
  job !== undefined && isAppJob(job) ? ownVolumesOf(job).map(({ source }) => source) : [];

/** Returns the code and the values of a job, which are equal for all jobs of one release. */
export const codeAndValuesOf = (job: Job): unknown => [codeOf(rightsOf(job)), rightsOf(job).storedKeys];
