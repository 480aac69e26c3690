import type { ApiClient, App, JobHealth } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { isAppJob } from '../record/deployed-job.js';
import { readAppState } from '../record/read-app.js';
import { judgeApp, type AppHealth } from './app-health.js';
import { readAppStatus } from './app-status.js';

/** As `app list -json` prints it. */
type AppSummary = AppHealth & Pick<App, 'Name' | 'Namespace' | 'Stopped' | 'Serving' | 'Domains'>;

/** @param clientFor - gives a client for one namespace, since that of `client` may be `*` */
export async function listApps(
  client: ApiClient,
  clientFor: (namespace: string) => ApiClient,
): Promise<readonly AppSummary[]> {
  const records = await unlessMissing(client.get('/v1/steppe/apps', {}));
  if (records === undefined) return listUnrecorded(client, clientFor);
  const byNamespace = new Map<string, Map<string, JobHealth>>();
  for (const job of (await unlessDenied(client.get('/v1/jobs/health', { filter: 'ParentID == ""' }))) ?? [])
    byNamespace.set(job.Namespace, (byNamespace.get(job.Namespace) ?? new Map<string, JobHealth>()).set(job.ID, job));
  return records.map((record) =>
    summaryOf({ ...record, ...judgeApp(record, byNamespace.get(record.Namespace) ?? new Map()) }),
  );
}

/** Servers of 0.4.0 and earlier have no list of apps. */
async function listUnrecorded(
  client: ApiClient,
  clientFor: (namespace: string) => ApiClient,
): Promise<readonly AppSummary[]> {
  const apps: AppSummary[] = [];
  for (const { ID, Namespace } of (await client.get('/v1/jobs', { meta: true })).filter(isAppJob)) {
    const own = clientFor(Namespace);
    const app = await unlessDenied(readAppState(own, { name: ID, caller: 'command' }));
    if (app?.spec !== undefined) apps.push(summaryOf(await readAppStatus(own, app)));
  }
  return apps;
}

const summaryOf = ({ Name, Namespace, Health, Problems, Stopped, Serving, Domains }: AppSummary): AppSummary => ({
  Name,
  Namespace,
  Health,
  Problems,
  Stopped,
  Serving: Stopped ? null : Serving,
  Domains,
});
