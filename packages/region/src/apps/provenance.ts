// The facts that the servers attest about an app. Anybody who may submit the app's job can forge everything else that a
// later deployment reads.
import type { Job } from '@steppe/domain';
import { BUILD_RULES, isAppService, namesBuildRules } from '@steppe/domain/apps/internal';
import type { AppRecord, StoredRelease } from '@steppe/state/internal';

/**
 * The oldest build rules that an app may claim after a write of its job. An app gets the current rules when it is
 * created, or when it leaves the rules of 0.3.0, and it can never return to older ones.
 */
export function leastRulesAfter({ leastRules }: AppRecord, previous: Job | undefined, job: Job): number {
  const isNew = !isAppService(previous) || (leastRules === BUILD_RULES.legacy && namesBuildRules(job));
  return isNew ? BUILD_RULES.present : (leastRules ?? BUILD_RULES.present);
}

export function builderOf(submitter: StoredRelease['submitter']): string {
  const { accessorId = '', isManagement = false } = submitter ?? {};
  return isManagement || accessorId === 'acls-disabled' ? 'management' : accessorId;
}

/**
 * Completes a record that an earlier version of the servers has written.
 * @param versions - the versions of the app's service job
 */
export function withProvenance(app: AppRecord, versions: readonly Job[]): AppRecord {
  return {
    ...app,
    leastRules: versions.some(namesBuildRules) ? BUILD_RULES.earlier : BUILD_RULES.legacy,
    releases: app.releases.map((each) =>
      each.kind === 'code' && each.isHandedIn ? { ...each, builder: builderOf(each.submitter) } : each,
    ),
  };
}
