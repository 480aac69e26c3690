// The workload and the instruments that the soak benchmark shares with the retention tests.
export { repeatAll } from './activity.js';
export { startChecks } from './checks.js';
export { BOUNDED_BUFFERS } from './heap-census.js';
export { startJobs } from './jobs.js';
export { countDescriptors, takeCensus } from './probed-program.js';
export { ProbedRegion } from './probed-region.js';
export { startRenewals } from './renewals.js';
export { reconnects, startRequests } from './requests.js';
