import type { ApiClient, App, JobHealth } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { listAppsOfJobs } from '../earlier/apps-of-jobs.js';
import { judgeApp, type AppHealth } from './app-health.js';

/** As `app list -json` prints it. */
type AppSummary = AppHealth & Pick<App, 'Name' | 'Namespace' | 'Stopped' | 'Serving' | 'Domains'>;

/** @param clientFor - gives a client for one namespace, since that of `client` may be `*` */
export async function listApps(
  client: ApiClient,
  clientFor: (namespace: string) => ApiClient,
): Promise<readonly AppSummary[]> {
  const records = await unlessMissing(client.get('/v1/steppe/apps', {}));
  if (records === undefined) return (await listAppsOfJobs(client, clientFor)).map(summaryOf);
  const byNamespace = new Map<string, Map<string, JobHealth>>();
  for (const job of (await unlessDenied(client.get('/v1/jobs/health', { filter: 'ParentID == ""' }))) ?? [])
    byNamespace.set(job.Namespace, (byNamespace.get(job.Namespace) ?? new Map<string, JobHealth>()).set(job.ID, job));
  return records.map((record) =>
    summaryOf({ ...record, ...judgeApp(record, byNamespace.get(record.Namespace) ?? new Map()) }),
  );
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
