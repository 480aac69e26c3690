import { UnexpectedResponse, type ApiClient, type App, type Job } from '@steppe/api';
import { statusOf, unlessDenied, unlessMissing } from '@steppe/api/internal';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import { Secret } from '@steppe/values';
import { STRICT_RULES } from '../project/build-choice.js';
import { listAppVolumes } from '../volumes/app-volumes.js';
import { volumePrefix } from '../volumes/volume-names.js';
import { APP_SPEC, type AppSpec } from './app-spec.js';
import { absentApp, releaseAt, type AppState } from './app-state.js';
import { isFromDeploy, partId, variablePath } from './deployed-job.js';
import { rightsOf } from './job-rights.js';
import { specOfJob } from './spec-of-job.js';
import { readUnrecordedReleases } from './unrecorded-releases.js';

/** @param client - sends its requests to the namespace of the app */
export async function readAppState(client: ApiClient, name: string): Promise<AppState> {
  const absent = absentApp(client.namespace, name);
  // The job comes first, so that all else is at least as new as the index that a change enforces.
  const job = await unlessMissing(client.get('/v1/job/{id}', { id: name }));
  const [stored, history, variable, volumes] = await Promise.all([
    client.get('/v1/steppe/app/{name}', { name }).catch((error: unknown) => {
      // An extension that had this code first decides its status.
      if (error instanceof UnexpectedResponse && error.code === 'APP_NOT_FOUND') return absent.record;
      if (statusOf(error) !== 404) throw error;
      return undefined;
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
    record = {
      ...record,
      Stopped: own.Stop,
      Releases: await readUnrecordedReleases(client, versions),
      // Servers with records have one for each real app.
      ...(stored !== undefined && { LeastRules: STRICT_RULES }),
    };
  const items =
    variable && Object.entries<string>(variable.Items ?? {}).map(([key, value]) => [key, new Secret(value)] as const);
  return {
    ...absent,
    record,
    isRecorded: stored !== undefined,
    job,
    versions,
    step: stored && own && (await unlessMissing(client.get('/v1/job/{id}', { id: partId(name, 'release') }))),
    spec: own && specOf(record, own),
    items: items && Object.fromEntries(items),
    volumes,
  };
}

/** The specification of a version of the service, with the counts that it has. */
export function specOf(record: App, job: Job): AppSpec {
  const spec = tryDecodeValue(APP_SPEC, releaseAt(record, job.Version)?.Spec) ?? specOfJob(job);
  const processes = spec.processes.flatMap((process) => {
    const group = job.TaskGroups?.find(({ Name }) => Name === process.name);
    return group === undefined ? [] : { ...process, count: group.Count ?? 1 };
  });
  return { ...spec, processes, runtime: { ...spec.runtime, ...rightsOf(job) } };
}
