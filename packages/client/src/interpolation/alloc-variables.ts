import { allocationIndex } from '@steppe/domain/internal';
import type { CurrentAllocation, Variables } from '../hooks/allocation-hook.js';
import { portVariables } from './port-variables.js';
import { interpolateText, type InterpolationBudget } from './references.js';
import { scopeOf, type NodeInput } from './scope.js';
import { processVariables } from './variable-names.js';

export interface GroupInput extends CurrentAllocation {
  /** Address of the group in its own network; default: none. */
  readonly groupAddress?: string | undefined;
  readonly groupInterface?: string | undefined;
  /** The directory of the allocation on the node; default: unknown. */
  readonly allocDir?: string | undefined;
  /** The parent cgroup of all tasks; default `nomad.slice`. */
  readonly parentCgroup?: string | undefined;
}

/** Nomad's variables that a group and its tasks have in common. @param task - whose ports are its own; default: none */
export function allocVariables(input: GroupInput, task = ''): Variables {
  const { allocation, job, group, node, allocDir, groupAddress = '', parentCgroup = 'nomad.slice' } = input;
  return {
    NOMAD_ALLOC_ID: allocation.id,
    NOMAD_SHORT_ALLOC_ID: allocation.id.slice(0, 8),
    NOMAD_ALLOC_NAME: allocation.name,
    NOMAD_ALLOC_INDEX: `${allocationIndex(allocation)}`,
    ...(allocDir === undefined ? {} : { NOMAD_ALLOC_DIR: allocDir }),
    NOMAD_GROUP_NAME: group.name,
    NOMAD_JOB_ID: job.id,
    NOMAD_JOB_NAME: job.name,
    ...(job.parentId === '' ? {} : { NOMAD_JOB_PARENT_ID: job.parentId }),
    NOMAD_NAMESPACE: allocation.namespace,
    NOMAD_REGION: job.region,
    NOMAD_DC: node.datacenter,
    NOMAD_PARENT_CGROUP: parentCgroup,
    ...portVariables(allocation, { task, groupAddress, groupInterface: input.groupInterface }),
  };
}

/** Variables for `meta`, whose keys and values can refer to the node, to `builtIn` and to earlier entries. */
export function metaVariables(
  meta: Variables,
  input: NodeInput,
  { builtIn, budget }: { readonly builtIn: Variables; readonly budget: InterpolationBudget },
): Variables {
  const variables: Record<string, string> = {};
  const visible = { ...processVariables(builtIn), ...builtIn };
  const scope = scopeOf(input, visible);
  for (const [written, text] of Object.entries(meta)) {
    const key = interpolateText(written, scope, budget);
    const value = interpolateText(text, scope, budget);
    // Some Unicode letters have an uppercase form that is ASCII or longer, which would change the name in the process.
    const capitals = key.replace(/[a-z]+/g, (letters) => letters.toUpperCase());
    const entry = { [`NOMAD_META_${capitals}`]: value, [`NOMAD_META_${key}`]: value };
    Object.assign(variables, entry);
    Object.assign(visible, processVariables(entry), entry);
  }
  return variables;
}
