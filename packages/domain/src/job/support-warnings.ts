import { driverSettingWarnings } from './driver-settings.js';
import { failingUses } from './failing-uses.js';
import { ignoredKeys } from './ignored-keys.js';
import { ignoredServiceKeys } from './ignored-service-keys.js';
import type { Job } from './job.js';
import { csiWarnings, unsupportedParts } from './unsupported-parts.js';

/**
 * Warnings for everything in a job that Steppe does not act on. They do not depend on the cluster.
 * @param given - the job as submitted, which still has the fields that servers drop
 * @param canonical - the job as it is stored
 */
export function supportWarnings(given: Job, canonical: Job): readonly string[] {
  const unsupported = unsupportedParts(canonical);
  return [
    ...ignoredKeys(given),
    ...ignoredServiceKeys(given),
    ...failingUses(canonical),
    ...driverSettingWarnings(canonical),
    ...csiWarnings(canonical),
    ...(unsupported === '' ? [] : [unsupported]),
  ];
}
