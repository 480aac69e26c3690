import { goQuote } from '@steppe/values';
import type { Job } from '../job.js';
import type { Task } from '../task.js';

const DEFAULT_CLUSTER = 'default';
/** Prefix of the identity with which a task requests its Vault token, followed by the name of the Vault cluster. */
export const VAULT_IDENTITY = 'vault_';

/** Problems with a job's use of Vault and Consul. */
export function integrationProblems(
  { taskGroups }: Job,
  { hasVault }: { readonly hasVault: boolean },
): readonly string[] {
  const tasks = taskGroups.flatMap((group) => group.tasks.map((task) => ({ group, task })));
  const vaults = tasks.flatMap(({ task }) =>
    task.vault === undefined ? [] : [{ task, cluster: task.vault.cluster || DEFAULT_CLUSTER }],
  );
  const firstVault = vaults.find(({ cluster }) => !hasVault || cluster !== DEFAULT_CLUSTER);
  const namespaces = [...new Set(tasks.map(({ task }) => task.vault?.namespace ?? ''))].filter((name) => name !== '');
  const clusters = [
    ...taskGroups.flatMap(({ consul, services }) => [consul, ...services]),
    ...tasks.flatMap(({ task }) => [task.consul, ...task.services]),
  ].map((each) => each?.cluster || DEFAULT_CLUSTER);
  return [
    ...(firstVault === undefined ? [] : [`Vault ${goQuote(firstVault.cluster)} not enabled but used in the job`]),
    ...(firstVault === undefined && namespaces.length > 0
      ? [`multiple Vault namespaces requires Nomad Enterprise, Namespaces: ${namespaces.join(', ')}`]
      : []),
    ...vaults
      .filter(({ cluster, task }) => cluster !== DEFAULT_CLUSTER && !hasIdentity(task, VAULT_IDENTITY + cluster))
      .map(
        ({ task, cluster }) =>
          `Task ${task.name} uses Vault cluster ${cluster} but does not have an identity named ${VAULT_IDENTITY}${cluster} and no default identity is provided in agent configuration`,
      ),
    ...(clusters.every((cluster) => cluster === DEFAULT_CLUSTER)
      ? []
      : ['non-default Consul cluster requires Nomad Enterprise']),
    ...tasks.flatMap(({ group, task }) => {
      const [ofTask = '', ofGroup = ''] = [task.consul?.partition, group.consul?.partition];
      return ofTask === '' || ofGroup === '' || ofTask === ofGroup
        ? []
        : [
            `task.consul.partition ${goQuote(ofTask)} must match group.consul.partition ${goQuote(ofGroup)} if both are set`,
          ];
    }),
  ];
}

const hasIdentity = ({ identities }: Task, wanted: string): boolean => identities.some(({ name }) => name === wanted);
