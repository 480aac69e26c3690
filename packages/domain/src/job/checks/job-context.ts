import { goQuote } from '@steppe/values';
import { limitProblems } from '../../namespace/limits.js';
import type { Namespace } from '../../namespace/namespace.js';
import type { Job } from '../job.js';

/** The cluster objects that a job depends on. */
export interface JobContext {
  /** The job's namespace; `undefined` if it does not exist. */
  readonly namespace: Namespace | undefined;
  /** Whether the job's node pool exists. */
  readonly hasNodePool: boolean;
}

/** Problems with the namespace and the node pool of a job, and with what it uses there. */
export function jobContextProblems(job: Job, { namespace, hasNodePool }: JobContext): readonly string[] {
  const { id, nodePool } = job;
  return [
    ...(namespace === undefined ? [`job ${goQuote(id)} is in nonexistent namespace ${goQuote(job.namespace)}`] : []),
    ...(hasNodePool ? [] : [`job ${goQuote(id)} is in nonexistent node pool ${goQuote(nodePool)}`]),
    ...(namespace === undefined ? [] : [...ruleProblems(job, namespace), ...limitProblems(job, namespace)]),
  ];
}

/** Features of a job that its namespace does not permit. */
function ruleProblems({ nodePool, taskGroups }: Job, namespace: Namespace): readonly string[] {
  const { capabilities, nodePoolConfiguration: pools } = namespace;
  const drivers = taskGroups.flatMap(({ tasks }) => tasks.map(({ driver }) => driver));
  const modes = taskGroups.flatMap(({ networks }) => networks.map(({ mode }) => mode || 'host'));
  const refusal = (what: string, names: readonly string[]): readonly string[] => {
    const [first, ...others] = names;
    if (first === undefined) return [];
    const shown =
      others.length === 0 ? `${what} ${goQuote(first)} is` : `${what}s [${names.map(goQuote).join(' ')}] are`;
    return [`used ${shown} not allowed in namespace ${goQuote(namespace.name)}`];
  };
  return [
    ...refusal('task driver', without(drivers, capabilities?.enabledTaskDrivers, capabilities?.disabledTaskDrivers)),
    ...refusal(
      'group network mode',
      without(modes, capabilities?.enabledNetworkModes, capabilities?.disabledNetworkModes),
    ),
    ...refusal('node pool', without([nodePool], pools?.allowed, pools?.denied)),
  ];
}

/** Names that are not permitted. Without an allowlist, everything that is not denied is permitted. */
function without(
  names: readonly string[],
  allowed: readonly string[] = [],
  denied: readonly string[] = [],
): readonly string[] {
  const [good, bad] = [new Set(allowed), new Set(denied)];
  return [...new Set(names)].filter((name) => bad.has(name) || (good.size > 0 && !good.has(name)));
}
