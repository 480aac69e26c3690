import type { ApiClient, App, JobHealth } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { readIngress } from '../ingress/ingress-status.js';
import { backupProblems, judgeApp, type AppHealth } from './app-health.js';
import { backupRecordId, backupRecordOf } from './backup-record.js';
import { checkDomains, withDomains } from './domain-health.js';
import { askFailingApps, withFailingRequests } from './failing-requests.js';

/** An app as `app list -json` prints it. */
type AppSummary = AppHealth & Pick<App, 'Name' | 'Namespace' | 'Stopped' | 'Serving' | 'Domains'>;

const PARALLEL_CHECKS = 64;
/** The parameters with which a list of jobs has their backup records, and nothing that a job can make large. */
export const BRIEF_RECORDS = { meta: true, brief: true, meta_keys: 'steppe_backup' } as const;

export async function listApps(client: ApiClient): Promise<readonly AppSummary[]> {
  const apps = await listWithoutDomains(client);
  const servesDomains = ({ Stopped, Domains }: AppSummary): boolean => !Stopped && Domains.length > 0;
  if (apps.every(({ Stopped }) => Stopped)) return apps;
  const ingress = await readIngress(client, { namespace: client.namespace });
  const failing = await askFailingApps(client, ingress, client.namespace);
  return mapLimit(apps, PARALLEL_CHECKS, async (app) => {
    const route = { name: app.Name, namespace: app.Namespace, domains: app.Domains };
    const findings = servesDomains(app) ? await checkDomains(ingress, route) : [];
    return withFailingRequests(withDomains(app, findings), failing);
  });
}

async function listWithoutDomains(client: ApiClient): Promise<readonly AppSummary[]> {
  const records = await client.get('/v1/steppe/apps', {});
  const byNamespace = new Map<string, Map<string, JobHealth>>();
  for (const job of (await unlessDenied(client.get('/v1/jobs/health', { filter: 'ParentID == ""' }))) ?? [])
    byNamespace.set(job.Namespace, (byNamespace.get(job.Namespace) ?? new Map<string, JobHealth>()).set(job.ID, job));
  const query = { ...BRIEF_RECORDS, filter: `ID matches "${backupRecordId('')}$"` };
  const parts = records.some(({ Volumes }) => Volumes.length > 0)
    ? await unlessDenied(client.get('/v1/jobs', query))
    : [];
  return records.map((record) => {
    const part = parts?.find(
      ({ Namespace, ID }) => Namespace === record.Namespace && ID === backupRecordId(record.Name),
    );
    const jobs = byNamespace.get(record.Namespace) ?? new Map<string, JobHealth>();
    return summaryOf({ ...record, ...judgeApp(record, jobs, backupProblems(backupRecordOf(part))) });
  });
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
