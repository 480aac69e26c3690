import type { AllocMetricWire } from '../alloc/alloc-metric-wire.js';
import type { AllocStubWire } from '../alloc/alloc-wire.js';

export type FailedGroupsWire = Readonly<Record<string, AllocMetricWire>>;

/** An evaluation that caused or followed another one. */
export interface EvalStubWire {
  readonly ID: string;
  readonly Priority: number;
  readonly TriggeredBy: string;
  readonly Status: string;
  readonly StatusDescription?: string;
  readonly NodeID?: string;
}

/** `GET /v1/evaluation/:id`, and a row of lists. Zero values are omitted. */
export interface EvalWire extends EvalStubWire {
  readonly Namespace?: string;
  readonly Type: string;
  readonly JobID?: string;
  readonly DeploymentID?: string;
  /** Nanoseconds. */
  readonly Wait?: number;
  readonly WaitUntil?: string;
  readonly NextEval?: string;
  readonly PreviousEval?: string;
  readonly BlockedEval?: string;
  readonly RelatedEvals?: readonly EvalStubWire[] | null;
  readonly FailedTGAllocs?: FailedGroupsWire | null;
  readonly QueuedAllocations?: Readonly<Record<string, number>> | null;
  /** Numbers of allocations by planned change and group. */
  readonly PlanAnnotations?: {
    readonly DesiredTGUpdates: Readonly<Record<string, Readonly<Record<string, number>>>> | null;
    readonly PreemptedAllocs?: readonly AllocStubWire[] | null;
  } | null;
  readonly CreateIndex?: number;
  /** Unix nanoseconds. */
  readonly CreateTime?: number;
  readonly ModifyTime?: number;
}
