import {
  decimal,
  decimalMap,
  duration,
  integer,
  integerMap,
  list,
  optional,
  text,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { PLACEMENT_CAUSE_WIRE, STORED_PLACEMENT_CAUSE_WIRE } from './placement-cause.js';

const NODE_SCORE_WIRE = wireSchema('NodeScoreMeta', {
  nodeId: text('NodeID'),
  scores: decimalMap('Scores'),
  normScore: decimal('NormScore'),
});

const FIELDS = {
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
};

const OPTIONS = {
  unsupported: {
    QuotaExhausted: 'quotas',
    ResourcesExhausted: 'amounts of exhausted resources',
    Scores: 'old scores',
  },
};

/** Statistics about the placement of one allocation. */
export const ALLOC_METRIC_WIRE = wireSchema('AllocationMetric', FIELDS, OPTIONS);
export type AllocMetric = WireOf<typeof ALLOC_METRIC_WIRE>;
export type NodeScore = WireOf<typeof NODE_SCORE_WIRE>;

/** Statistics about a placement that failed, with its causes. */
export const FAILED_METRIC_WIRE = wireSchema(
  { ...FIELDS, causes: optional(list('Causes', PLACEMENT_CAUSE_WIRE)) },
  OPTIONS,
);

/** The same as it is stored, with the details that not every reader may see. */
export const STORED_FAILED_METRIC_WIRE = wireSchema(
  { ...FIELDS, causes: optional(list('Causes', STORED_PLACEMENT_CAUSE_WIRE, { sparse: true })) },
  OPTIONS,
);
export type FailedMetric = WireOf<typeof STORED_FAILED_METRIC_WIRE>;
