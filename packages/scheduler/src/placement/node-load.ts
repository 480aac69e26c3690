import type { Allocation } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain';
import type { Usage } from '../resources/node-fit.js';
import { usedBy } from '../resources/node-fit.js';

/** The allocations that hold resources on a node. */
export interface NodeLoad {
  readonly allocations: readonly Allocation[];
  /** Total resources of these allocations. */
  readonly used: Usage;
}

const cached = new WeakMap<readonly Allocation[], NodeLoad>();

/** Sums up the allocations of a node. Cached for as long as the state returns the same frozen array. */
export function nodeLoad(ofNode: readonly Allocation[]): NodeLoad {
  const known = cached.get(ofNode);
  if (known !== undefined) return known;
  const allocations = ofNode.filter((each) => !isClientTerminal(each));
  const load = { allocations, used: usedBy(allocations) };
  if (Object.isFrozen(ofNode)) cached.set(ofNode, load);
  return load;
}
