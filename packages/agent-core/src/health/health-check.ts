export { HEALTHY } from '@steppe/extension';
export type { HealthCheck, HealthCheckOptions, HealthResult } from '@steppe/extension';
