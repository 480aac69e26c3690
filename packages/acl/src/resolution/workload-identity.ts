import type { AclPolicy, JobAcl } from '@steppe/domain';
import { compareBytes, type Secret } from '@steppe/values';

/** The allocation and task that a signed token identifies. */
export interface WorkloadIdentity extends JobAcl {
  readonly allocationId: string;
}

/** Port: verifies the signed tokens of running tasks. */
export interface WorkloadVerifier {
  /**
   * Returns the holder of a token while its allocation is alive.
   * @throws ACL_TOKEN_MALFORMED describing the problem
   */
  verify(token: Secret): Promise<WorkloadIdentity>;
}

/** Whether a secret has the three parts of a signed token. */
export const isSignedToken = (text: string): boolean => /^[\w-]+\.[\w-]+\.[\w-]+$/.test(text);

/** The policies attached to a task, its group, its job or its namespace, by name. */
export function policiesOfWorkload(workload: WorkloadIdentity, policies: Iterable<AclPolicy>): readonly AclPolicy[] {
  return [...policies]
    .filter(({ jobAcl }) => jobAcl !== undefined && isAttached(jobAcl, workload))
    .sort((a, b) => compareBytes(a.name, b.name));
}

function isAttached(to: JobAcl, workload: WorkloadIdentity): boolean {
  if (to.namespace === '' || to.namespace !== workload.namespace) return false;
  if (to.jobId === '') return true;
  if (to.jobId !== workload.jobId) return false;
  if (to.group === '') return true;
  return to.group === workload.group && (to.task === '' || to.task === workload.task);
}
