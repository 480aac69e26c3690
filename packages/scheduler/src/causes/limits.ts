import type { Node } from '@steppe/domain';

export const MAX_CAUSES = 6;
/** Number of nodes on which every requirement of a group is checked. */
const MAX_SAMPLED_NODES = 12;
/** Number of names that are read from nodes to say what they have instead. */
const MAX_OFFERED = 10_000;

/** The first requirements that a sample of the nodes does not meet. Only these are worth checking on all nodes. */
export function firstUnmet<T>(
  requirements: Iterable<T>,
  nodes: readonly Node[],
  isUnmet: (requirement: T, node: Node) => boolean,
): readonly T[] {
  const sample = nodes.slice(0, MAX_SAMPLED_NODES);
  const unmet: T[] = [];
  for (const requirement of requirements) {
    if (sample.some((node) => isUnmet(requirement, node))) unmet.push(requirement);
    if (unmet.length === MAX_CAUSES) break;
  }
  return unmet;
}

/** The names of what nodes offer, up to a limit. */
export function offeredBy(nodes: readonly Node[], namesOn: (node: Node) => readonly string[]): readonly string[] {
  const names: string[] = [];
  for (const node of nodes) {
    names.push(...namesOn(node).slice(0, MAX_OFFERED - names.length));
    if (names.length === MAX_OFFERED) break;
  }
  return names;
}
