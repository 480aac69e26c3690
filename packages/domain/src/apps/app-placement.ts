// How the instances of an app are placed and moved. It follows from the stored job, so no app needs a new version for it.
import { isAppService, type MarkedJob } from './app-marks.js';

/** What decides how the allocations of a group move. */
interface MovedGroup {
  readonly update?: { readonly canary: number; readonly maxParallel: number } | undefined;
  readonly volumes: object;
  readonly ephemeralDisk?: { readonly sticky: boolean; readonly migrate: boolean } | undefined;
  readonly disconnect?: object | undefined;
}

/**
 * Whether a drain starts the replacement of an allocation before it stops that one. Canaries show that an app can run twice.
 * Data cannot be in two places, and a `disconnect` block has its own rules for second copies.
 */
export function startsReplacementFirst(job: MarkedJob | undefined, group: MovedGroup): boolean {
  const { update, volumes, ephemeralDisk, disconnect } = group;
  const hasCanaries = update !== undefined && update.canary > 0 && update.maxParallel > 0;
  const hasData = Object.keys(volumes).length > 0 || ephemeralDisk?.sticky === true || ephemeralDisk?.migrate === true;
  return isAppService(job) && hasCanaries && !hasData && disconnect === undefined;
}

/** Whether different nodes matter more to the allocations of a group than full ones. */
export const prefersDifferentNodes = (
  job: MarkedJob,
  { count = 1 }: { readonly count?: number | undefined },
): boolean => count > 1 && isAppService(job);
