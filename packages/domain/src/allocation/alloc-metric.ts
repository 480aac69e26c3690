import type { WireOf } from '../wire/wire-schema.js';
import { decimal, decimalMap, duration, integer, integerMap, list, text, wireSchema } from '../wire/wire-schema.js';

const NODE_SCORE_WIRE = wireSchema('NodeScoreMeta', {
  nodeId: text('NodeID'),
  scores: decimalMap('Scores'),
  normScore: decimal('NormScore'),
});

/** Statistics about the placement of one allocation. */
export const ALLOC_METRIC_WIRE = wireSchema(
  'AllocationMetric',
  {
    nodesEvaluated: integer('NodesEvaluated'),
    nodesFiltered: integer('NodesFiltered'),
    nodesInPool: integer('NodesInPool'),
    nodePool: text('NodePool'),
    /** Number of nodes by datacenter. */
    nodesAvailable: integerMap('NodesAvailable'),
    classFiltered: integerMap('ClassFiltered'),
    constraintFiltered: integerMap('ConstraintFiltered'),
    nodesExhausted: integer('NodesExhausted'),
    classExhausted: integerMap('ClassExhausted'),
    dimensionExhausted: integerMap('DimensionExhausted'),
    /** The best scores. */
    scoreMetaData: list('ScoreMetaData', NODE_SCORE_WIRE),
    allocationTimeMs: duration('AllocationTime'),
    /** Number of further allocations of the group whose failures were coalesced into this one. */
    coalescedFailures: integer('CoalescedFailures'),
  },
  {
    unsupported: {
      QuotaExhausted: 'quotas',
      ResourcesExhausted: 'amounts of exhausted resources',
      Scores: 'old scores',
    },
  },
);
export type AllocMetric = WireOf<typeof ALLOC_METRIC_WIRE>;
export type NodeScore = WireOf<typeof NODE_SCORE_WIRE>;
