// What the servers attest about an app. Whoever may submit its job can forge everything else that a later deployment reads.
import type { Job } from '@steppe/domain';
import type { AppRecord, StoredRelease } from '@steppe/state/internal';
import { isAppService } from './app-jobs.js';

/** The rules of `steppe deploy` in 0.3.0, in 0.4.0, and for the apps that begin now. */
const RULES = { legacy: 1, earlier: 2, present: 4 };

const isLegacy = ({ meta }: Job): boolean => meta['steppe_deploy_rules'] === undefined;

/** An app is new if it begins under this leader, or leaves the rules of 0.3.0. Nothing leads back. */
export function leastRulesAfter({ leastRules }: AppRecord, previous: Job | undefined, job: Job): number {
  const isNew = !isAppService(previous) || (leastRules === RULES.legacy && !isLegacy(job));
  return isNew ? RULES.present : (leastRules ?? RULES.present);
}

export function builderOf(submitter: StoredRelease['submitter']): string {
  const { accessorId = '', isManagement = false } = submitter ?? {};
  return isManagement || accessorId === 'acls-disabled' ? 'management' : accessorId;
}

/** Completes a record that an earlier version of the servers has written. @param versions - those of its service */
export function withProvenance(app: AppRecord, versions: readonly Job[]): AppRecord {
  return {
    ...app,
    leastRules: versions.every(isLegacy) ? RULES.legacy : RULES.earlier,
    releases: app.releases.map((each) =>
      each.kind === 'code' && each.isHandedIn ? { ...each, builder: builderOf(each.submitter) } : each,
    ),
  };
}
