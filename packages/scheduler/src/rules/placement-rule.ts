import type { Job, Node, TaskGroup } from '@steppe/domain';

/** A node on which an allocation of a group might run. */
export interface PlacementCandidate {
  readonly node: Node;
  readonly job: Job;
  readonly group: TaskGroup;
}

/**
 * Contribution point: filters and scores nodes, keyed by `name`. The methods are synchronous, must not change their
 * argument, and should depend on nothing else, because answers are reused while a plan is made. If one throws or returns
 * anything else, the node is infeasible.
 */
export interface PlacementRule {
  /** Appears in placement failures and scores: up to 64 letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /** Limits the rule to some groups, so that others are placed at full speed. By default it applies to all. */
  appliesTo?(subject: Pick<PlacementCandidate, 'job' | 'group'>): boolean;
  /** Like a constraint. It is asked only about nodes that pass the built-in checks. */
  isFeasible?(candidate: PlacementCandidate): boolean | { readonly reason: string };
  /** Like an affinity: from -1 (avoid) to 1 (prefer). It counts towards the mean of the node's scores unless it is 0. */
  score?(candidate: PlacementCandidate): number;
}
