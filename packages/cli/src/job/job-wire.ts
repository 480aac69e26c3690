/** Number of allocations of a group in each state. */
interface GroupSummaryWire {
  readonly Queued: number;
  readonly Complete: number;
  readonly Failed: number;
  readonly Running: number;
  readonly Starting: number;
  readonly Lost: number;
  readonly Unknown: number;
}

export interface JobSummaryWire {
  readonly Summary: Readonly<Record<string, GroupSummaryWire>> | null;
  /** Number of launched jobs in each state; only for jobs that launch others. */
  readonly Children?: { readonly Pending: number; readonly Running: number; readonly Dead: number } | null;
}

/** A row of `GET /v1/jobs`. */
export interface JobStubWire {
  readonly ID: string;
  readonly ParentID?: string;
  readonly Name: string;
  readonly Namespace: string;
  readonly NodePool: string;
  readonly Type: string;
  readonly Periodic?: boolean;
  readonly ParameterizedJob?: boolean;
  readonly Priority: number;
  readonly Stop: boolean;
  readonly Status: string;
  /** Unix nanoseconds. */
  readonly SubmitTime: number;
}

/** `GET /v1/job/:id`. */
export interface JobWire extends Omit<JobStubWire, 'Periodic' | 'ParameterizedJob'> {
  readonly Periodic?: object | null;
  readonly ParameterizedJob?: {
    readonly Payload: string;
    readonly MetaRequired: readonly string[] | null;
    readonly MetaOptional: readonly string[] | null;
  } | null;
  /** Whether the job was launched by a dispatch. */
  readonly Dispatched?: boolean;
  readonly DispatchIdempotencyToken?: string;
  readonly Datacenters: readonly string[] | null;
  readonly Version: number;
  readonly VersionTag?: { readonly Name: string; readonly Description?: string } | null;
  readonly Stable: boolean;
  readonly StatusDescription: string;
  readonly JobModifyIndex: number;
  readonly TaskGroups: readonly JobGroupWire[] | null;
}

interface JobGroupWire {
  readonly Name: string;
  readonly Count: number;
  readonly Tasks?:
    | readonly { readonly Name: string; readonly Actions?: readonly { readonly Name: string }[] | null }[]
    | null;
}

/** Reply to every change of a job. */
export interface JobWrittenWire {
  /** Empty if the change needs no evaluation. */
  readonly EvalID: string;
  readonly JobModifyIndex: number;
  readonly Warnings: string;
}

/** A scaling event of a group. */
export interface ScalingEventWire {
  /** `null` if the count did not change. */
  readonly Count: number | null;
  readonly PreviousCount: number;
  readonly Error: boolean;
  readonly Message: string;
  readonly EvalID: string | null;
  /** Unix nanoseconds. */
  readonly Time: number;
  readonly CreateIndex: number;
}

/** `GET /v1/job/:id/scale`. */
export interface JobScaleWire {
  readonly TaskGroups: Readonly<Record<string, { readonly Events: readonly ScalingEventWire[] | null }>> | null;
}
