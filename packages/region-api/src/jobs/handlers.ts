import type { JobRegistry, JobSettings } from '@steppe/region';
import type {
  JobAdmissions,
  JobDispatches,
  JobHealthCache,
  JobParser,
  JobPlans,
  PeriodicJobs,
  StateReads,
} from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import type { HandlersOf } from '../resource.js';
import { checkHandlers } from './check-handlers.js';
import { collectionHandlers } from './collection-handlers.js';
import type { JOBS_API } from './contract.js';
import { deploymentHandlers } from './deployment-handlers.js';
import { healthHandlers } from './health-handlers.js';
import { jobHandlers } from './job-handlers.js';
import { launchHandlers } from './launch-handlers.js';
import { statusHandlers } from './status-handlers.js';
import { versionHandlers } from './version-handlers.js';

interface JobsHandlersDeps {
  readonly settings: JobSettings;
  readonly state: StateStore;
  readonly reads: StateReads;
  readonly admissions: JobAdmissions;
  readonly jobs: JobRegistry;
  readonly plans: JobPlans;
  readonly parser: JobParser;
  readonly periodic: PeriodicJobs;
  readonly dispatches: JobDispatches;
  readonly health: JobHealthCache;
  readonly clock: Clock;
}

export const jobsHandlers = (deps: JobsHandlersDeps): HandlersOf<typeof JOBS_API> => ({
  ...collectionHandlers(deps),
  ...jobHandlers(deps),
  ...versionHandlers(deps),
  ...deploymentHandlers(deps),
  ...launchHandlers(deps),
  ...statusHandlers(deps),
  ...healthHandlers(deps),
  ...checkHandlers(deps),
});
