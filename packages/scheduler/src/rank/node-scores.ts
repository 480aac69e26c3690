import type { Job, Node, TaskGroup } from '@steppe/domain';
import type { Affinity } from '@steppe/domain/internal';
import { prefersDifferentNodes } from '@steppe/domain/apps/internal';
import { meets } from '../feasibility/condition.js';
import type { PlacementContext } from '../placement/placement-context.js';
import type { Capacity } from '../resources/node-fit.js';
import type { RuleScores } from '../rules/rule-verdicts.js';
import { binpackFit, MAX_FIT_SCORE, spreadFit } from './fit-score.js';

export interface ScoreOptions {
  /** Desired number of allocations in the group. */
  readonly count: number;
  readonly affinities: readonly Affinity[];
  /** Whether this allocation failed on the node before. */
  readonly isPenalized: boolean;
  /** Whether allocations of a group avoid sharing a node. */
  readonly antiAffinity: boolean;
  /** Whether the anti-affinity outweighs the fit. */
  readonly isKeptApart?: boolean;
  readonly ruleScores?: RuleScores | undefined;
}

/** Utilization of a node with the allocation on it. */
export interface NodeUse {
  readonly used: Capacity;
  readonly capacity: Capacity;
  /** Other allocations of the group on the node. */
  readonly collisions: number;
}

/** All scores of a node that do not depend on other nodes. */
export interface OwnScores {
  readonly scores: Readonly<Record<string, number>>;
  readonly sum: number;
  /** Number of scores that count towards the mean. */
  readonly counted: number;
}

/** Scores a node by its fit, and by all other criteria except spreads. Scores that are 0 do not count, but fit does. */
export function ownScores(node: Node, use: NodeUse, context: PlacementContext, options: ScoreOptions): OwnScores {
  const { count, affinities, isPenalized, antiAffinity, isKeptApart = false, ruleScores } = options;
  const isSpread = context.state.configuration.algorithm === 'spread';
  const fit = (isSpread ? spreadFit : binpackFit)(use.used, use.capacity) / MAX_FIT_SCORE;
  const scores: Record<string, number> = { binpack: fit };
  let sum = fit;
  let counted = 1;
  const add = (name: string, score: number): void => {
    scores[name] = score;
    sum += score;
    if (score !== 0) counted += 1;
  };
  if (antiAffinity) {
    // Fit scores differ by at most 1, so a whole point for each collision lets the node with the fewest collisions win.
    const weight = isKeptApart ? use.collisions : (use.collisions + 1) / Math.max(1, count);
    add('job-anti-affinity', use.collisions === 0 ? 0 : -weight);
  }
  // This must outweigh all collisions, or an allocation would keep returning to a broken node.
  const penalty = isKeptApart ? 2 * count : 1;
  add('node-reschedule-penalty', isPenalized ? -penalty : 0);
  add('node-affinity', affinityScore(node, affinities, context));
  if (ruleScores !== undefined) for (const [name, score] of ruleScores) add(name, score);
  return { scores, sum, counted };
}

/** The mean of a node's own scores and its spread score. */
export const meanScore = (sum: number, counted: number, spread: number): number =>
  spread === 0 ? sum / counted : (sum + spread) / (counted + 1);

/**
 * Whether a group prefers the nodes with the fewest of its allocations. If it has affinities or spreads, those decide
 * instead.
 */
export const keepsApart = (job: Job, group: TaskGroup): boolean =>
  prefersDifferentNodes(job, group) &&
  affinitiesOf(job, group).length + job.spreads.length + group.spreads.length === 0;

export function affinitiesOf(job: Job, group: TaskGroup): readonly Affinity[] {
  return [...job.affinities, ...group.affinities, ...group.tasks.flatMap(({ affinities }) => affinities)];
}

function affinityScore(node: Node, affinities: readonly Affinity[], { conditions }: PlacementContext): number {
  if (affinities.length === 0) return 0;
  let total = 0;
  let matching = 0;
  for (const affinity of affinities) {
    total += Math.abs(affinity.weight);
    if (meets(affinity, node, conditions)) matching += affinity.weight;
  }
  return matching / total;
}
