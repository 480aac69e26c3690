import type { ApiClient } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { isAppJob } from '../record/deployed-job.js';
import { readAppState } from '../record/read-app.js';
import { readAppStatus, type AppStatus } from '../status/app-status.js';

/** Servers of 0.4.0 and earlier have no list of apps. */
export async function listAppsOfJobs(
  client: ApiClient,
  clientFor: (namespace: string) => ApiClient,
): Promise<readonly AppStatus[]> {
  const apps: AppStatus[] = [];
  for (const { ID, Namespace } of (await client.get('/v1/jobs', { meta: true })).filter(isAppJob)) {
    const own = clientFor(Namespace);
    const app = await unlessDenied(readAppState(own, { name: ID, caller: 'command' }));
    if (app?.spec !== undefined) apps.push(await readAppStatus(own, app));
  }
  return apps;
}
