// This module writes the stored form of a specification. The command line of 0.6.0 requires `knowsRun` and `isLegacy`
// in it, and builds by its `rules`.
import type { JobInput } from '@steppe/api';
import { BUILD_RULES, buildRulesOf } from '@steppe/domain/apps/internal';
import type { AppSpec } from '../record/app-spec.js';
import { splitTimeouts } from './later-settings.js';

/** @param job - the release's job, which can have the mark of earlier rules after a revert or a change of values */
export function encodeSpec(spec: AppSpec, job: JobInput): Readonly<Record<string, unknown>> {
  const rules = buildRulesOf(job.Meta);
  return {
    ...spec,
    runtime: { ...spec.runtime, knowsRun: spec.settings.run !== undefined },
    cron: splitTimeouts(spec.cron).cron,
    isLegacy: rules === BUILD_RULES.legacy,
    ...(rules > BUILD_RULES.earlier && { rules }),
  };
}
