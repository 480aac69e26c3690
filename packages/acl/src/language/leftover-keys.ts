import { compareBytes } from '@steppe/values';
import type { Hcl1Entry } from '@steppe/hcl';
import type { WrittenRules } from './decode-policy.js';
import { BUILT_IN_KINDS, LABELLED_KINDS } from './policy-document.js';

/**
 * Top-level keys and labels that no rule accounts for, in byte order: unknown blocks with their labels, second labels, and
 * repeated blocks of kinds that may occur only once.
 */
export function leftoverKeys(entries: readonly Hcl1Entry[], rules: WrittenRules): readonly string[] {
  const left = new Map<string, number>();
  const drop = (key: string): void => {
    const count = left.get(key) ?? 0;
    if (count > 0) left.set(key, count - 1);
  };
  for (const key of entries.flatMap((entry) => [entry.key, ...entry.labels])) left.set(key, (left.get(key) ?? 0) + 1);
  for (const kind of BUILT_IN_KINDS) {
    const first = entries.find((entry) => entry.key.toLowerCase() === kind);
    if (first !== undefined) drop(first.key);
  }
  const labelled = { namespace: rules.namespaces, node_pool: rules.nodePools, host_volume: rules.hostVolumes };
  for (const kind of LABELLED_KINDS) {
    labelled[kind].forEach(({ name }, n) => {
      // Nomad: only the first block of a kind may be written in a different case.
      if (n > 0) drop(kind);
      drop(name);
    });
  }
  return [...left].flatMap(([key, count]) => Array.from({ length: count }, () => key)).toSorted(compareBytes);
}
