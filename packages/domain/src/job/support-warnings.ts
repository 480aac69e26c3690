import { shortDurationWarnings } from './document/durations.js';
import { driverSettingWarnings, type DriverSchemas } from './driver-warnings.js';
import { failingUses } from './failing-uses.js';
import { ignoredKeys } from './ignored-keys.js';
import { ignoredServiceKeys } from './ignored-service-keys.js';
import type { Job } from './job.js';
import { essentialParts, leftOutParts, unsupportedParts } from './unsupported-parts.js';

/**
 * Warnings for everything in a job that Steppe does not act on, or not as its author expects.
 * @param given - the job as submitted, which still has the fields that servers drop
 * @param canonical - the job as it is stored
 */
export function supportWarnings(given: Job, canonical: Job, schemas?: DriverSchemas): readonly string[] {
  const unsupported = unsupportedParts(canonical);
  return [
    ...ignoredKeys(given),
    ...ignoredServiceKeys(given),
    ...shortDurationWarnings(given),
    ...failingUses(canonical),
    ...driverSettingWarnings(canonical, schemas),
    ...(unsupported === '' ? [] : [unsupported]),
  ];
}

/** The findings of {@link supportWarnings}, sorted by whether the job runs in spite of them. */
export const supportFindings = (
  given: Job,
  canonical: Job,
): { readonly failures: readonly string[]; readonly ignored: readonly string[] } => ({
  failures: [
    ...essentialParts(canonical).map((part) => `${part} is not supported, the group cannot be placed`),
    ...failingUses(canonical),
    ...driverSettingWarnings(canonical),
  ],
  ignored: [
    ...ignoredKeys(given),
    ...ignoredServiceKeys(given),
    ...leftOutParts(canonical).map((part) => `tasks start without ${part}`),
  ],
});
