import type { ApiClient, Job, JobListStub } from '@steppe/api';
import { DEFAULT_VAULT_IDENTITY } from '@steppe/domain/internal';

export interface JobWithoutIdentity {
  readonly job: JobListStub;
  /** As `GROUP.TASK`. */
  readonly tasks: readonly string[];
}

/** The jobs of all namespaces with tasks that use Vault and cannot log in. Children are copies of their parents. */
export async function findJobsWithoutIdentity(client: ApiClient): Promise<readonly JobWithoutIdentity[]> {
  const found: JobWithoutIdentity[] = [];
  for (const job of await client.get('/v1/jobs', { namespace: '*' })) {
    if (job.ParentID !== '' || job.Stop) continue;
    const tasks = tasksWithoutIdentity(await client.get('/v1/job/{id}', { id: job.ID, namespace: job.Namespace }));
    if (tasks.length > 0) found.push({ job, tasks });
  }
  return found;
}

const tasksWithoutIdentity = ({ TaskGroups }: Job): readonly string[] =>
  (TaskGroups ?? []).flatMap((group) =>
    (group.Tasks ?? [])
      .filter(({ Vault, Identities }) => Vault && !Identities?.some(({ Name }) => Name === DEFAULT_VAULT_IDENTITY))
      .map(({ Name }) => `${group.Name}.${Name}`),
  );

export function identityReport(found: readonly JobWithoutIdentity[], isVerbose: boolean): string {
  if (found.length === 0) return 'Every task that uses Vault has an identity for it.\n';
  const lines = found.map(
    ({ job, tasks }) => `  ${job.ID} in the namespace ${job.Namespace}${isVerbose ? `: ${tasks.join(', ')}` : ''}`,
  );
  return `These jobs have tasks that use Vault without an identity for it:

${lines.join('\n')}

Set vault.default_identity on the servers, or give the tasks an identity named ${DEFAULT_VAULT_IDENTITY}. Then run the jobs again.
`;
}
