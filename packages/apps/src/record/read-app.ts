import { UnexpectedResponse, type ApiClient, type App, type Job } from '@steppe/api';
import { statusOf, unlessDenied, unlessMissing } from '@steppe/api/internal';
import { APP_META, stepId, variablePath } from '@steppe/domain/apps/internal';
import { Secret } from '@steppe/values';
import { listAppVolumes, volumePrefix } from '../volumes/volume-names.js';
import { absentApp, type AppState } from './app-state.js';
import { isAppJob, readJob } from './deployed-job.js';
import { specOf } from './release-spec.js';

/** @param client - sends its requests to the namespace of the app */
export async function readAppState(client: ApiClient, wanted: Pick<AppState, 'name' | 'caller'>): Promise<AppState> {
  const { name } = wanted;
  const absent = absentApp(client.namespace, wanted);
  // The job is read first, so that everything else is at least as new as the index that a change enforces.
  const job = await readJob(client, name);
  const [record, history, variable, volumes] = await Promise.all([
    client.get('/v1/steppe/app/{name}', { name }).catch((error: unknown) => {
      if (error instanceof UnexpectedResponse && error.code === 'APP_NOT_FOUND') return absent.record;
      throw error;
    }),
    job && unlessMissing(client.get('/v1/job/{id}/versions', { id: name })),
    client.get('/v1/var/{path}', { path: variablePath(name) }).catch((error: unknown) => {
      if (![403, 404].includes(statusOf(error))) throw error;
      return statusOf(error) === 404 ? { Items: {} } : undefined;
    }),
    unlessDenied(listAppVolumes(client, volumePrefix(name))),
  ]);
  const versions = history?.Versions ?? [];
  const own = job !== undefined && isAppJob(job) ? job : undefined;
  const items =
    variable && Object.entries<string>(variable.Items ?? {}).map(([key, value]) => [key, new Secret(value)] as const);
  const step = own && (await readJob(client, stepId(name)));
  return {
    ...absent,
    record,
    job,
    versions,
    hasFailed: endsInFailure(record, step),
    spec: own && specOf(record, own),
    items: items && Object.fromEntries(items),
    volumes,
  };
}

function endsInFailure({ Releases: [newest], KeepStopped, SucceededSteps }: App, step: Job | undefined): boolean {
  if (newest === undefined) return false;
  if (newest.Automatic || (newest.Outcome === 'failed' && !KeepStopped)) return true;
  const digest = step?.Meta?.[APP_META.step];
  return digest !== undefined && (step?.SubmitTime ?? 0) > newest.Time && !SucceededSteps.includes(digest);
}
