import type { ApiClient, NodeListStub } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { unlessWithoutAcl } from '@steppe/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { FAILURE_PATHS, NOTIFICATIONS, settingsPath, STATE_PATH, TRIAL_JOB } from './variables.js';

/** Whether a node accepts new allocations, and has the sandbox that the watcher requires. */
export const canRunWatcher = ({ Status, Unheard, SchedulingEligibility, Drivers }: NodeListStub): boolean =>
  Status === 'ready' &&
  Unheard !== true &&
  SchedulingEligibility === 'eligible' &&
  Drivers['node']?.Attributes?.['driver.node.isolation']?.includes('sandbox') === true;

/** Deletes the policy, the jobs and the variables of the watcher. */
export async function removeWatcher(client: ApiClient): Promise<void> {
  // The policy is deleted first, so that a failure of a later step leaves no permission behind.
  await withErrorPrefix('Error deleting the policy, which needs a management token: ', () =>
    unlessWithoutAcl(client.delete('/v1/acl/policy/{name}', { name: NOTIFICATIONS })),
  );
  const jobs = [NOTIFICATIONS, TRIAL_JOB];
  for (const id of jobs) await unlessMissing(client.delete('/v1/job/{id}', { id, purge: true }));
  for (const path of [...jobs.map(settingsPath), STATE_PATH, ...Object.values(FAILURE_PATHS)])
    await unlessMissing(client.delete('/v1/var/{path}', { path }));
}
