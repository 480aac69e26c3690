/** Progress of one group in a deployment. */
interface GroupDeploymentWire {
  readonly AutoRevert: boolean;
  readonly Promoted: boolean;
  readonly DesiredCanaries: number;
  readonly DesiredTotal: number;
  readonly PlacedAllocs: number;
  readonly HealthyAllocs: number;
  readonly UnhealthyAllocs: number;
  /** Nanoseconds; 0 for no deadline. */
  readonly ProgressDeadline: number;
  /** `null` until something has been placed. */
  readonly RequireProgressBy: string | null;
}

/** `GET /v1/deployment/:id`, and a row of lists. */
export interface DeploymentWire {
  readonly ID: string;
  readonly Namespace: string;
  readonly JobID: string;
  readonly JobVersion: number;
  readonly Status: string;
  readonly StatusDescription: string;
  readonly TaskGroups: Readonly<Record<string, GroupDeploymentWire>> | null;
  readonly CreateIndex: number;
}

/** Reply to every change of a deployment. */
export interface DeploymentWrittenWire {
  /** Empty if the change needs no evaluation. */
  readonly EvalID: string;
  /** The older version that was registered again, if there is one. */
  readonly RevertedJobVersion: number | null;
}
