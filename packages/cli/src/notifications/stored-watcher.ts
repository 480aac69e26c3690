// Whoever may write the namespace can put a job and settings there. Only a management token can write the policy, so
// they count only beside it: by then, that writer could have taken over the real job.
import type { AllocationListStub, ApiClient, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { hasEnded, unlessWithoutAcl } from '@steppe/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { createCommandClient, type connectionOf } from '../shared/command.js';
import { NOTIFICATIONS, readSettings, readVariable, STATE_PATH, type Settings } from './variables.js';
import { SETTINGS_META } from './watcher-job.js';

interface StoredWatcher {
  readonly job: Job | undefined;
  /** Whether the policy exists, or the region has no ACLs. */
  readonly isTrusted: boolean;
  /** Whether the job is one that `enable` did not set up. */
  readonly isForeign: boolean;
  readonly settings: Settings | undefined;
  /** Those that have not ended, and would get the policy. The one whose turn it is comes first. */
  readonly allocations: readonly AllocationListStub[];
  /** The watcher's state. */
  readonly told: string | undefined;
}

export const NOT_ENABLED = 'Notifications are off. `steppe notifications enable -webhook=URL` turns them on.';
const FOREIGN_JOB = `\`steppe notifications enable\` did not set up the job ${NOTIFICATIONS}, so it is not trusted. Remove it with \`steppe job stop -purge -namespace=${NOTIFICATIONS} ${NOTIFICATIONS}\`.`;

export const createNotificationsClient = ({ flags, io }: Parameters<typeof connectionOf>[0]): ApiClient =>
  createCommandClient({ flags: { ...flags, namespace: NOTIFICATIONS }, io });

export const readWatcher = (client: ApiClient): Promise<StoredWatcher> =>
  withErrorPrefix('Error reading the notifications, which needs a management token: ', async () => {
    const policies = await unlessWithoutAcl(client.get('/v1/acl/policies', { prefix: NOTIFICATIONS }));
    const isTrusted = policies?.some(({ Name }) => Name === NOTIFICATIONS) ?? true;
    const [job, settings, state, all] = await Promise.all([
      unlessMissing(client.get('/v1/job/{id}', { id: NOTIFICATIONS })),
      readSettings(client, NOTIFICATIONS),
      readVariable(client, STATE_PATH),
      client.get('/v1/allocations'),
    ]);
    const isForeign = job !== undefined && (!isTrusted || job.Meta?.[SETTINGS_META] === undefined);
    const hasTurn = ({ ID }: AllocationListStub): number => Number(ID === state?.Items?.['watcher']);
    // The children of a periodic or parameterized job have the policies of their parent.
    const allocations = all
      .filter((each) => `${each.JobID}/`.startsWith(`${NOTIFICATIONS}/`) && !hasEnded(each))
      .toSorted((a, b) => hasTurn(b) - hasTurn(a));
    const told = state?.Items?.['told'];
    return { job, isTrusted, isForeign, allocations, told, settings: isTrusted && !isForeign ? settings : undefined };
  });

/** @throws an `Error` if the job is somebody else's */
export async function readOwnWatcher(client: ApiClient): Promise<StoredWatcher> {
  const stored = await readWatcher(client);
  if (stored.isForeign) throw new Error(FOREIGN_JOB);
  return stored;
}
