import type { Job, Namespace, TaskGroup } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { goQuote } from '@steppe/values';
import { hasSafeguard } from '../settings/safeguards.js';

interface Objections {
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

const NONE: Objections = { problems: [], warnings: [] };
/** The node's `allow_foreign_namespaces` decides which containers a task may join. */
const INNER_MODE = /^(?:$|none$|container:|task:)/;

/** Finds a use of the banned network mode `host` that no `network` block shows. Nomad checks only those blocks. */
export function checkHostNetwork(reader: StateReader, job: Job, namespace: Namespace | undefined): Objections {
  const { enabledNetworkModes: enabled = [], disabledNetworkModes: disabled = [] } = namespace?.capabilities ?? {};
  if (!disabled.includes('host') && (enabled.length === 0 || enabled.includes('host'))) return NONE;
  const use = job.taskGroups.map(hiddenUseOf).find((each) => each !== undefined);
  if (use === undefined) return NONE;
  const problem = `${use}, and so counts as network mode "host", which is not allowed in namespace ${goQuote(job.namespace)}`;
  return hasSafeguard(reader, 'strictNamespaces')
    ? { ...NONE, problems: [problem] }
    : { ...NONE, warnings: [`${problem}; \`steppe operator scheduler set-config -strict-namespaces\` enforces that`] };
}

function hiddenUseOf({ name, networks, tasks }: TaskGroup): string | undefined {
  if (networks.length === 0) return `group ${goQuote(name)} has no network block`;
  const leaving = tasks.find(({ config }) => {
    const mode = config['network_mode'] ?? '';
    return typeof mode !== 'string' || !INNER_MODE.test(mode);
  });
  return leaving && `task ${goQuote(leaving.name)} leaves the network of its group with network_mode`;
}
