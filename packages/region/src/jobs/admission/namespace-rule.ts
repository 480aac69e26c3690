import type { Job } from '@steppe/domain';
import { jobContextProblems } from '@steppe/domain/internal';
import type { AdmissionRequest, JobAdmission } from '@steppe/extension';

/**
 * The built-in rule that holds a job to the capabilities, node pools and limits of its namespace. It runs after the
 * rules of extensions, and in the transaction of every write.
 */
export const NAMESPACE_RULE = {
  name: 'namespace',
  order: Number.MAX_VALUE,
  admit: ({ job, namespace }: Pick<AdmissionRequest<Job>, 'job' | 'namespace'>) => ({
    refusals: jobContextProblems(job, { namespace, hasNodePool: true }),
  }),
} satisfies JobAdmission;
