import type { ApiClient, Deployment } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { UsageError } from '../shared/command.js';
import { requireById } from '../shared/id-lookup.js';
import { deploymentTable } from './deployment-table.js';

/** Finds the deployment that the only argument names by its ID or prefix. @throws an `Error` without a single match */
export async function findDeployment(client: ApiClient, [prefix]: readonly string[]): Promise<Deployment> {
  if (prefix === undefined) throw new UsageError('This command takes one argument: <deployment id>');
  return withErrorPrefix('Error retrieving deployment: ', () =>
    requireById(prefix, {
      list: (start) => client.get('/v1/deployments', { ...client.anyNamespace, prefix: start }),
      one: 'deployment',
      many: 'deployments',
      none: `Deployment ID ${goQuote(prefix)} matched no deployments`,
      table: (deployments) => deploymentTable(deployments, { isVerbose: true }),
    }),
  );
}
