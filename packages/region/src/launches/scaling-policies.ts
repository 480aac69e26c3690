import type { Job, JobKey } from '@steppe/domain';
import { SCALING_WIRE, type ScalingPolicy } from '@steppe/domain/internal';
import type { StateTransaction } from '@steppe/state';
import { jobKey, SCALING_POLICIES } from '@steppe/state/internal';

/** Replaces the scaling policies of a job with those of its new version. */
export function putPolicies(tx: StateTransaction, job: Job): void {
  // Launched jobs have the policies of their parent.
  const policies = job.parentId === '' ? job.taskGroups.flatMap(({ scaling }) => scaling ?? []) : [];
  deletePolicies(tx, job, new Set(policies.map(({ id }) => id)));
  for (const policy of policies) {
    const current = { ...policy, enabled: policy.enabled && !job.stop };
    const existing = tx.get(SCALING_POLICIES, policy.id);
    if (existing === undefined || shown(existing) !== shown(current)) tx.put(SCALING_POLICIES, current);
  }
}

/** Deletes a job's scaling policies. @param kept - ids of the policies to keep */
export function deletePolicies(tx: StateTransaction, job: JobKey, kept: ReadonlySet<string> = new Set()): void {
  const policies = [...tx.find(SCALING_POLICIES, 'job', jobKey(job))];
  for (const { id } of policies) if (!kept.has(id)) tx.delete(SCALING_POLICIES, id);
}

const shown = (policy: ScalingPolicy): string => SCALING_WIRE.write({ ...policy, createIndex: 0, modifyIndex: 0 });
