import type { ApiClient } from '@steppe/api';
import { cronJobsOf, NO_HELPER } from '../jobs/batch-jobs.js';
import type { FullPlan } from '../plan/plan.js';
import { requirementsOf, volumeText } from '../volumes/app-volumes.js';
import { stepJobsOf } from './release-step.js';
import { storeValues } from './stored-env.js';

/** Stores the values of a release, but registers nothing. @returns the files with which the user can do that, the service first */
export async function exportRelease(client: ApiClient, { app, action }: FullPlan): Promise<readonly string[]> {
  if (action.type !== 'release' || typeof action.job !== 'string') return [];
  const { spec, job, build } = action;
  const batch = [...stepJobsOf(action), ...cronJobsOf(spec, build?.helper ?? NO_HELPER)];
  await storeValues(client, app, action, batch);
  return [
    job,
    ...spec.runtime.volumes.map(
      ({ source }) => `# A file for \`steppe volume create\`\n${volumeText(source, requirementsOf(spec.runtime))}`,
    ),
    ...batch.map(({ text }) => `# Another job file\n${text}`),
  ];
}
