import { StepBudget } from './step-budget.js';
import { GoList, GoMap, GoObject, type GoKey, type GoValue } from './go-value.js';
import { isTrue } from './truth.js';

/** Sets a key of a map in place, as some functions do. @throws an `Error` if the map would contain itself */
export function setEntry(map: GoMap, key: GoKey, value: GoValue): void {
  if (contains(value, map, new StepBudget())) throw new Error('a map cannot contain itself');
  if (map.entries instanceof Map) map.entries.set(key, value);
}

export function deleteEntry(map: GoMap, key: GoKey): void {
  if (map.entries instanceof Map) map.entries.delete(key);
}

function contains(value: GoValue, wanted: GoMap, budget: StepBudget): boolean {
  budget.step();
  if (value === wanted) return true;
  const parts =
    value instanceof GoList
      ? value.items
      : value instanceof GoMap
        ? value.entries.values()
        : value instanceof GoObject
          ? Object.values(value.fields)
          : [];
  for (const part of parts) if (contains(part, wanted, budget)) return true;
  return false;
}

/**
 * Deep-merges another map.
 * @param options - `overwrites`: replaces existing values; otherwise only empty ones are replaced
 */
export function mergeInto(
  target: GoMap,
  source: GoMap,
  options: { readonly overwrites: boolean },
  budget = new StepBudget(),
): GoMap {
  for (const [key, value] of source.entries) {
    budget.step();
    const old = target.entries.get(key);
    if (old instanceof GoMap && value instanceof GoMap) mergeInto(old, value, options, budget);
    else if (options.overwrites || (value !== null && !isTrue(old))) setEntry(target, key, value);
  }
  return target;
}
