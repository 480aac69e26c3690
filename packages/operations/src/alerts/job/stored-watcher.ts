// Anyone who may write to the namespace can put a job and settings there, but only a management token can write the
// policy.
// The job and the settings are therefore trusted only if the policy exists.
import type { AllocationListStub, ApiClient, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { hasEnded, unlessWithoutAcl } from '@steppe/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { isRunning } from './job-state.js';
import { NOTIFICATIONS, readSettings, readVariable, STATE_PATH, type Settings } from './variables.js';
import { SETTINGS_META } from './watcher-job.js';

interface StoredWatcher {
  readonly job: Job | undefined;
  readonly settings: Settings | undefined;
  /** The running allocations, with the active one first. */
  readonly running: readonly AllocationListStub[];
  /** The encoded state of the alerts. */
  readonly alertState: string | undefined;
}

export const NOT_ENABLED = 'Notifications are off. `steppe notifications enable -webhook=URL` turns them on.';
const NEEDS_TOKEN = 'Error reading the notifications, which needs a management token: ';
const FOREIGN_JOB = `\`steppe notifications enable\` did not set up the job ${NOTIFICATIONS}, so it is not trusted. Remove it and its children with \`steppe job stop -purge -namespace=${NOTIFICATIONS} JOB\`.`;

/** Reads the watcher's job, settings and state. Rejects if `steppe notifications enable` has not created that job. */
export async function readWatcher(client: ApiClient): Promise<StoredWatcher> {
  const [policies, job, settings, state, all, nodes] = await withErrorPrefix(NEEDS_TOKEN, () =>
    Promise.all([
      unlessWithoutAcl(client.get('/v1/acl/policies', { prefix: NOTIFICATIONS })),
      unlessMissing(client.get('/v1/job/{id}', { id: NOTIFICATIONS })),
      readSettings(client, NOTIFICATIONS),
      readVariable(client, STATE_PATH),
      client.get('/v1/allocations'),
      client.get('/v1/nodes'),
    ]),
  );
  const isTrusted = policies?.some(({ Name }) => Name === NOTIFICATIONS) ?? true;
  // The children of a periodic or parameterized job have the policies of their parent.
  const allocations = all.filter((each) => `${each.JobID}/`.startsWith(`${NOTIFICATIONS}/`) && !hasEnded(each));
  const isOwn = isTrusted && (job === undefined || job.Meta?.[SETTINGS_META] !== undefined);
  if (!isOwn && (job !== undefined || allocations.length > 0)) throw new Error(FOREIGN_JOB);
  const isActive = ({ ID }: AllocationListStub): number => Number(ID === state?.Items?.['watcher']);
  const running = allocations.filter((each) => isRunning(each, nodes)).toSorted((a, b) => isActive(b) - isActive(a));
  return { job, running, alertState: state?.Items?.['told'], settings: isOwn ? settings : undefined };
}
