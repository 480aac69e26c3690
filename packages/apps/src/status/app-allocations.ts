import type { AllocationListStub, ApiClient } from '@steppe/api';
import { COMMAND_PART, CRON_PREFIX, splitJobId, STEP_PART } from '@steppe/domain/apps/internal';

type Allocs = readonly AllocationListStub[];

/** The name of an app has no character that a pattern would take for more. */
const queryOf = (app: string): { readonly filter: string } => ({
  filter: `JobID matches "^${app}($|/${STEP_PART}$|/${COMMAND_PART}/|/${CRON_PREFIX})"`,
});

/** Lists the allocations of all jobs of an app. The request needs only the capability `read-job`. */
export const listAppAllocations = (client: ApiClient, app: string): Promise<Allocs> =>
  client.get('/v1/allocations', queryOf(app));

export const watchAppAllocations = (
  client: ApiClient,
  app: string,
  options: { readonly signal: AbortSignal },
): AsyncIterable<Allocs> => client.watch('/v1/allocations', queryOf(app), options);

/** Such as `web`, `cron-report`, `release` or `run`. */
export const processOf = ({ JobID, TaskGroup }: AllocationListStub): string => splitJobId(JobID).part ?? TaskGroup;
