/** Placement metrics of a group. Zero values are omitted. */
export interface AllocMetricWire {
  readonly NodesEvaluated?: number;
  readonly NodesFiltered?: number;
  readonly NodesInPool?: number;
  readonly NodePool?: string;
  readonly NodesAvailable?: Readonly<Record<string, number>> | null;
  readonly ClassFiltered?: Readonly<Record<string, number>> | null;
  readonly ConstraintFiltered?: Readonly<Record<string, number>> | null;
  readonly NodesExhausted?: number;
  readonly ClassExhausted?: Readonly<Record<string, number>> | null;
  readonly DimensionExhausted?: Readonly<Record<string, number>> | null;
  readonly QuotaExhausted?: readonly string[] | null;
  readonly ScoreMetaData?:
    | readonly {
        readonly NodeID: string;
        readonly Scores: Readonly<Record<string, number>> | null;
        readonly NormScore: number;
      }[]
    | null;
  readonly CoalescedFailures?: number;
  /** Nanoseconds. */
  readonly AllocationTime?: number;
}
