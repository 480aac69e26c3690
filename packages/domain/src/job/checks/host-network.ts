import { goQuote } from '@steppe/values';
import type { Namespace } from '../../namespace/namespace.js';
import type { Job } from '../job.js';
import type { TaskGroup } from '../task-group.js';

/** The node's `allow_foreign_namespaces` decides which containers a task may join. */
const INNER_MODE = /^(?:$|none$|container:|task:)/;

/** Finds a use of the banned network mode `host` that no `network` block shows. Nomad checks only those blocks. */
export function hostNetworkProblems(job: Job, namespace: Namespace | undefined): readonly string[] {
  const { enabledNetworkModes: enabled = [], disabledNetworkModes: disabled = [] } = namespace?.capabilities ?? {};
  if (!disabled.includes('host') && (enabled.length === 0 || enabled.includes('host'))) return [];
  const banned = `counts as network mode "host", which is not allowed in namespace ${goQuote(job.namespace)}`;
  const allowing = disabled.includes('host')
    ? 'remove "host" from disabled_network_modes'
    : 'add "host" to enabled_network_modes';
  return job.taskGroups.flatMap((group) => {
    const use = hiddenUseOf(group);
    return use === undefined ? [] : [`${use.cause}, and so ${banned}: ${use.remedy}, or ${allowing} of the namespace`];
  });
}

function hiddenUseOf({ name, networks, tasks }: TaskGroup): { cause: string; remedy: string } | undefined {
  if (networks.length === 0)
    return { cause: `group ${goQuote(name)} has no network block`, remedy: 'add network { mode = "bridge" }' };
  const leaving = tasks.find(({ config }) => {
    const mode = config['network_mode'] ?? '';
    return typeof mode !== 'string' || !INNER_MODE.test(mode);
  });
  return (
    leaving && {
      cause: `task ${goQuote(leaving.name)} leaves the network of its group`,
      remedy: 'remove its network_mode',
    }
  );
}
