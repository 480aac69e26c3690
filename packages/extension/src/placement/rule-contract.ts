import { contract as is, type Contract, isObject } from '@steppe/values/internal';
import type { PlacementRule } from './placement-rule.js';

/** The contract of a placement rule, which agents and their scheduler threads apply. */
export function placementRuleContract(): Contract {
  const reason = is.object({ reason: is.text });
  return is.object<PlacementRule>({
    name: is.text,
    appliesTo: is.optional(is.method(is.flag)),
    isFeasible: is.optional(is.method(is.depending((result) => (isObject(result) ? reason : is.flag)))),
    score: is.optional(is.method(is.valid('a number from -1 to 1', isScore))),
  });
}

const isScore = (score: unknown): boolean => typeof score === 'number' && Math.abs(score) <= 1;
