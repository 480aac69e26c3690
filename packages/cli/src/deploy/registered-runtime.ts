// Reads a release back from its job. A weaker token may have written that job, and the jobs that are derived from it are
// registered with the caller's rights. So they get nothing that the servers have not already allowed its author.
import type { Job } from '@steppe/api';
import { APP_DIRECTORY, artifactsOf, isUpload, type Runtime, type VolumeMount } from './app-runtime.js';
import { isVolumeOf, volumePrefix } from './app-volumes.js';
import { editedJob, isolationOf, META, resourcesOf, taskOf } from './deployed-job.js';
import { splitStored } from './task-env.js';

const SHARED_ENV = /^(?:NODE_ENV|HOME|PATH|STEPPE_APP_LINKS|npm_package_\w+)$/;

/** The release that a version of an app runs, without the helper. @throws an `Error` if `steppe deploy` cannot have written it */
export function runtimeOf(job: Job, warn: (text: string) => void): Runtime {
  const task = taskOf(job);
  const isolation = isolationOf(job);
  if (isolation === undefined) throw editedJob(job, 'another driver, isolation or user');
  const release = releaseOf(job);
  if (!release.artifacts.every(isUpload)) throw editedJob(job, 'code that is not an upload');
  const volumes = ownVolumesOf(job);
  for (const { Destination } of task?.VolumeMounts ?? [])
    if (!volumes.some(({ destination }) => destination === Destination))
      warn(`cron tasks and commands lack the volume at ${Destination}, which is not a writable volume of the app`);
  const required = (name: string): string | undefined =>
    job.Constraints?.find(({ LTarget }) => LTarget === `\${attr.${name}}`)?.RTarget;
  const [kernel, arch] = [required('kernel.name'), required('cpu.arch')];
  return {
    name: job.ID,
    scope: {},
    isolation,
    knowsRun: task?.Config?.['run'] !== undefined,
    platform: kernel === undefined || arch === undefined ? undefined : `${kernel}/${arch}`,
    workDir: job.Meta?.[META.directory] ?? String(task?.Config?.['work_dir']),
    env: Object.fromEntries(Object.entries(splitStored(task?.Env).defaults).filter(([name]) => SHARED_ENV.test(name))),
    volumes,
    ...release,
    ...resourcesOf(job),
  };
}

/** The code and the values of any job of an app. */
export const releaseOf = (job: Job): Pick<Runtime, 'artifacts' | 'storedKeys'> => ({
  artifacts: artifactsOf(job).filter(({ destination }) => destination === APP_DIRECTORY),
  storedKeys: splitStored(taskOf(job)?.Env).keys,
});

/** A mount names only a label. The servers have checked the source, the type and the access of the request with that label. */
export const ownVolumesOf = (job: Job): readonly VolumeMount[] =>
  (taskOf(job)?.VolumeMounts ?? []).flatMap(({ Volume, Destination, ReadOnly }) => {
    const request = job.TaskGroups?.[0]?.Volumes?.[Volume];
    const isWritable = request?.Type === 'host' && !request.ReadOnly && !request.PerAlloc && !ReadOnly;
    return isWritable && isVolumeOf(volumePrefix(job.ID), request.Source)
      ? { source: request.Source, destination: Destination }
      : [];
  });
