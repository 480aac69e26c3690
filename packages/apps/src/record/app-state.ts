import {
  UnexpectedResponse,
  type ApiClient,
  type App,
  type AppRelease,
  type HostVolumeStub,
  type Job,
} from '@steppe/api';
import { statusOf, unlessDenied, unlessMissing } from '@steppe/api/internal';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { Secret } from '@steppe/values';
import { appError } from '../errors.js';
import { listAppVolumes } from '../volumes/app-volumes.js';
import { volumePrefix } from '../volumes/volume-names.js';
import { APP_SPEC, type AppSpec } from './app-spec.js';
import { isFromDeploy, variablePath } from './deployed-job.js';
import { rightsOf } from './job-rights.js';
import { specOfJob } from './spec-of-job.js';
import { readUnrecordedReleases } from './unrecorded-releases.js';

/** What the region has of an app. Plans need nothing else. */
export interface AppState {
  readonly name: string;
  readonly namespace: string;
  /** Has no releases before the first deployment. */
  readonly record: App;
  /** False for servers of 0.4.0 and earlier, which keep no records. */
  readonly isRecorded: boolean;
  /** The job of that name, even if it is no app. */
  readonly job: Job | undefined;
  /** Its versions, newest first. */
  readonly versions: readonly Job[];
  /** That of the current version; `undefined` unless the job is an app. */
  readonly spec: AppSpec | undefined;
  /** The stored values of all releases, by their keys; `undefined` if the token may not read them. */
  readonly items: Readonly<Record<string, Secret>> | undefined;
  /** The host volumes that have a name of the app; `undefined` if the token may not list them. */
  readonly volumes: readonly HostVolumeStub[] | undefined;
  readonly readAtMs: number;
}

export type DeployedApp = AppState & { readonly job: Job; readonly spec: AppSpec };

/** @param client - sends its requests to the namespace of the app */
export async function readAppState(client: ApiClient, name: string): Promise<AppState> {
  const absent = absentApp(client.namespace, name);
  // The job comes first, so that all else is at least as new as the index that a change enforces.
  const job = await unlessMissing(client.get('/v1/job/{id}', { id: name }));
  const [stored, history, variable, volumes] = await Promise.all([
    client.get('/v1/steppe/app/{name}', { name }).catch((error: unknown) => {
      if (!(error instanceof UnexpectedResponse) || error.status !== 404) throw error;
      return error.code === 'APP_NOT_FOUND' ? absent.record : undefined;
    }),
    job && unlessMissing(client.get('/v1/job/{id}/versions', { id: name })),
    client.get('/v1/var/{path}', { path: variablePath(name) }).catch((error: unknown) => {
      if (![403, 404].includes(statusOf(error))) throw error;
      return statusOf(error) === 404 ? { Items: {} } : undefined;
    }),
    unlessDenied(listAppVolumes(client, volumePrefix(name))),
  ]);
  const versions = history?.Versions ?? [];
  const own = job !== undefined && isFromDeploy(job) ? job : undefined;
  let record = stored ?? absent.record;
  if (own !== undefined && record.Releases.length === 0)
    record = { ...record, Stopped: own.Stop, Releases: await readUnrecordedReleases(client, versions) };
  const items =
    variable && Object.entries<string>(variable.Items ?? {}).map(([key, value]) => [key, new Secret(value)] as const);
  return {
    ...absent,
    record,
    isRecorded: stored !== undefined,
    job,
    versions,
    spec: own && specOf(record, own),
    items: items && Object.fromEntries(items),
    volumes,
  };
}

/** An app of which nothing is known. */
export const absentApp = (namespace: string, name: string): AppState => ({
  name,
  namespace,
  record: {
    Namespace: namespace,
    Name: name,
    CreateIndex: 0,
    ModifyIndex: 0,
    Stopped: false,
    KeepStopped: false,
    Serving: null,
    Domains: [],
    Releases: [],
    InitialValues: {},
    Volumes: [],
    SucceededSteps: [],
    CronTasks: [],
  },
  isRecorded: false,
  job: undefined,
  versions: [],
  spec: undefined,
  items: {},
  volumes: undefined,
  readAtMs: Date.now(),
});

/** The release that a version of the service belongs to. */
export const releaseAt = ({ Releases }: App, version: number): AppRelease | undefined =>
  Releases.find(({ Version }) => Version <= version);

/** The specification of a version of the service, with the counts that it has. */
export function specOf(record: App, job: Job): AppSpec {
  const spec = tryDecodeValue(APP_SPEC, releaseAt(record, job.Version)?.Spec) ?? specOfJob(job);
  const processes = spec.processes.flatMap((process) => {
    const group = job.TaskGroups?.find(({ Name }) => Name === process.name);
    return group === undefined ? [] : { ...process, count: group.Count ?? 1 };
  });
  return { ...spec, processes, runtime: { ...spec.runtime, ...rightsOf(job) } };
}

/** @throws APP_REFUSED if the job of that name is no app */
export function requireNoOtherJob({ name, job, spec }: AppState): void {
  if (job === undefined || spec !== undefined) return;
  throw appError(
    'APP_REFUSED',
    `\`steppe deploy\` did not create the job "${name}", so use the commands of \`steppe job\` for it.`,
  );
}

/** @throws APP_NOT_FOUND, APP_REFUSED */
export function requireDeployed(app: AppState): DeployedApp {
  requireNoOtherJob(app);
  const { job, spec } = app;
  if (job === undefined || spec === undefined) throw noSuchApp(app);
  return { ...app, job, spec };
}

export const noSuchApp = ({ name, namespace }: AppState): Error =>
  appError('APP_NOT_FOUND', `The namespace "${namespace}" has no app "${name}".`);

/** @throws APP_REFUSED */
export function requireRecords({ isRecorded }: AppState, subject: string): void {
  if (!isRecorded) throw appError('APP_REFUSED', `${subject} needs Steppe 0.5.0 on all servers.`);
}
