import { allocVariables, metaVariables, type GroupInput } from './alloc-variables.js';
import { InterpolationBudget, type Resolve } from './references.js';
import { interpolateSetting, scopeOf } from './scope.js';
import { processVariables } from './variable-names.js';

/** Resolves references in the settings of a group: the node, the allocation, its ports, and `meta` of job and group. */
export function groupScope(input: GroupInput): Resolve {
  const builtIn = allocVariables(input);
  const meta = { ...input.job.meta, ...input.group.meta };
  const written = { ...builtIn, ...metaVariables(meta, input, { builtIn, budget: new InterpolationBudget() }) };
  return scopeOf(input, { ...processVariables(written), ...written });
}

/** Replaces `${…}` in a single setting of a group. */
export const interpolateForGroup = (text: string, input: GroupInput): string =>
  text.includes('${') ? interpolateSetting(text, groupScope(input)) : text;
