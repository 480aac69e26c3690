// Older apps keep laxer rules, and whoever may submit a job can make it look old. So those need evidence that no token can write.
import type { Package } from '#workstation';
import type { AppSpec } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { specOfJob } from '../record/spec-of-job.js';
import { BUILD_RULES, EARLIER_RULES, LEGACY_RULES, rulesAfter, STRICT_RULES } from './build-choice.js';
import type { BuildRequest } from './project-build.js';
import { readStaging, type Staging } from './release.js';

export interface AppRules extends Staging {
  /** The release that the build succeeds. */
  readonly earlier: AppSpec | undefined;
  /** Those that the release records. */
  readonly rules: number | undefined;
}

export function findRules(
  { job, spec, record, versions }: AppState,
  project: Package,
  { settings, isStaged = false }: BuildRequest,
): AppRules {
  // A job that is replaced is another app, but one with staged files is this one.
  const earlier = spec ?? (isStaged && job !== undefined ? specOfJob(job) : undefined);
  const staging = isStaged && spec === undefined ? readStaging(project.directory) : undefined;
  const isLegacy = settings.legacy ?? earlier?.isLegacy ?? staging?.isLegacy ?? false;
  // Without an agent, only the staged files show that the app is not new.
  const isContinued = earlier === undefined && staging?.isLegacy === false && staging.leastRules < STRICT_RULES;
  const rules = isContinued && !isLegacy ? BUILD_RULES : rulesAfter(earlier, isLegacy);
  const claims = [{ isLegacy, rules }, ...(earlier === undefined ? [] : versions.map(specOfJob))].map((each) =>
    each.isLegacy ? LEGACY_RULES : (each.rules ?? EARLIER_RULES),
  );
  const leastRules = Math.max(record.LeastRules ?? LEGACY_RULES, staging?.leastRules ?? LEGACY_RULES, ...claims);
  // The servers have no record of a job file of the user's.
  const isAttested = spec !== undefined || settings.legacy === true || (staging?.isAttested ?? earlier === undefined);
  return { earlier, isLegacy, rules, leastRules, isAttested };
}
