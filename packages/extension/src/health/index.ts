export { HealthCheck, HEALTHY } from './health-check.js';
export type { HealthCheckOptions, HealthResult } from './health-check.js';
