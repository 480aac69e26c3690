// This module has the helpers that the built-in jobs share. One command sets up each of these jobs, in a namespace of
// its own.
import type { ApiClient, Job, Node, TaskInput } from '@steppe/api';
import { isRefusal, unlessMissing } from '@steppe/api/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import type { ShippedProgram } from './program-files.js';

export const hasNamespace = async (client: ApiClient, name: string): Promise<boolean> =>
  (await unlessMissing(client.get('/v1/namespace/{name}', { name }))) !== undefined;

export const ensureNamespace = (client: ApiClient, name: string, Description: string): Promise<void> =>
  withErrorPrefix(`Error creating the namespace ${name}: `, async () => {
    if (!(await hasNamespace(client, name)))
      await client.put('/v1/namespace/{name}', { name }, { Name: name, Description });
  });

/** Resolves with `undefined` if the request fails because the region has no ACLs. */
export const unlessWithoutAcl = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (!isRefusal(error, 'ACL_DISABLED')) throw error;
    return undefined;
  });

/**
 * Binds an ACL policy with these rules to the tasks of a job.
 * @param name - the name that the job, its namespace and the policy share
 */
export async function applyJobPolicy(client: ApiClient, name: string, Rules: string): Promise<void> {
  const policy = { Name: name, Rules, JobACL: { Namespace: name, JobID: name } };
  await withErrorPrefix('Error applying the policy: ', () =>
    unlessWithoutAcl(client.put('/v1/acl/policy/{name}', { name }, policy)),
  );
}

export const hasSandbox = ({ Attributes }: Node): boolean =>
  Attributes?.['driver.node.isolation']?.includes('sandbox') === true;

/**
 * Builds the fields of a task that runs an uploaded program in the sandbox.
 * @param config - further settings of the driver
 */
export const programTask = (
  { source, module }: ShippedProgram,
  config: Readonly<Record<string, unknown>>,
): TaskInput => ({
  Driver: 'node',
  Config: { isolation: 'sandbox', module: `local/program/${module}`, ...config },
  Artifacts: [{ GetterSource: source, RelativeDest: 'local/program' }],
});

export const runsProgram = ({ TaskGroups }: Job, { source }: ShippedProgram): boolean =>
  TaskGroups?.[0]?.Tasks?.[0]?.Artifacts?.[0]?.GetterSource === source;
