import {
  duration,
  flag,
  integer,
  map,
  nullIfZero,
  object,
  text,
  textList,
  timestamp,
  unixTime,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';

export type DeploymentStatus =
  | 'running'
  | 'paused'
  | 'successful'
  | 'cancelled'
  | 'failed'
  /** Only for multiregion jobs, which Steppe does not support. */
  | 'initializing'
  | 'pending'
  | 'blocked'
  | 'unblocking';

/** Progress of one group. The counters are totals: an allocation that has failed or was replaced stays counted. */
const GROUP_DEPLOYMENT_WIRE = wireSchema('DeploymentState', {
  autoRevert: flag('AutoRevert'),
  autoPromote: flag('AutoPromote'),
  /** 0 for no deadline: the first unhealthy allocation ends the deployment. */
  progressDeadlineMs: duration('ProgressDeadline'),
  /** The progress deadline in Unix milliseconds; 0 before the first placement. */
  requireProgressByMs: nullIfZero(timestamp('RequireProgressBy')),
  promoted: flag('Promoted'),
  /** Ids of the allocations that were placed as canaries. */
  placedCanaries: textList('PlacedCanaries'),
  desiredCanaries: integer('DesiredCanaries'),
  /** Number of allocations that the group has when the deployment completes. */
  desiredTotal: integer('DesiredTotal'),
  placedAllocs: integer('PlacedAllocs'),
  healthyAllocs: integer('HealthyAllocs'),
  unhealthyAllocs: integer('UnhealthyAllocs'),
});
export type GroupDeployment = WireOf<typeof GROUP_DEPLOYMENT_WIRE>;

const FIELDS = {
  id: text('ID'),
  namespace: text('Namespace'),
  jobId: text('JobID'),
  /** The job version being deployed. */
  jobVersion: integer('JobVersion'),
  /** Index of that version, as in its allocations. */
  jobModifyIndex: integer('JobSpecModifyIndex'),
  /** The job's `modifyIndex` when the deployment was created. */
  jobRowIndex: integer('JobModifyIndex'),
  /** Distinguishes the job from a purged one with the same name. */
  jobCreateIndex: integer('JobCreateIndex'),
  isMultiregion: flag('IsMultiregion'),
  /** By name. */
  taskGroups: map('TaskGroups', GROUP_DEPLOYMENT_WIRE),
  /** {@link DeploymentStatus}. */
  status: text('Status'),
  statusDescription: text('StatusDescription'),
  /** Priority of the evaluations that continue the deployment; 0 for the job's. */
  evalPriority: integer('EvalPriority'),
  createTimeMs: unixTime('CreateTime'),
  modifyTimeMs: unixTime('ModifyTime'),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
};

/** The rollout of one job version, which stops if its allocations do not become healthy. */
export const DEPLOYMENT_WIRE = wireSchema('Deployment', FIELDS);

/** The kind of a change, for the event stream, which sees only its result. */
const NAMED_CHANGE_WIRE = wireSchema('NamedChange', {
  /** The type of its events: `DeploymentPromotion`, `DeploymentStatusUpdate` or `DeploymentAllocHealth`. */
  name: text('Name'),
  /** Index of the write. */
  modifyIndex: integer('ModifyIndex'),
});

/** A deployment as it is stored. */
export const STORED_DEPLOYMENT_WIRE = wireSchema('StoredDeployment', {
  ...FIELDS,
  /** The last change that came from neither a plan nor a node update. */
  namedChange: object('NamedChange', NAMED_CHANGE_WIRE),
});
export type Deployment = WireOf<typeof STORED_DEPLOYMENT_WIRE>;

/** A new status of an existing deployment. */
export interface DeploymentUpdate {
  readonly deploymentId: string;
  readonly status: DeploymentStatus;
  readonly statusDescription: string;
}

/** Status descriptions, in Nomad's wording. */
export const DEPLOYMENT_TEXTS = {
  running: 'Deployment is running',
  needsPromotion: 'Deployment is running but requires manual promotion',
  promotesItself: 'Deployment is running pending automatic promotion',
  paused: 'Deployment is paused',
  successful: 'Deployment completed successfully',
  stoppedJob: 'Cancelled because job is stopped',
  newerJob: 'Cancelled due to newer version of job',
  unhealthyAllocations: 'Failed due to unhealthy allocations',
  progressDeadline: 'Failed due to progress deadline',
  failedByRequest: 'Deployment marked as failed',
} as const;

const ROLLBACK = ' - rolling back to job version ';

/** What Nomad appends to the description of a failed deployment when it reverts the job. No field says so. */
export const rollbackSuffix = (version: number): string => `${ROLLBACK}${version}`;

/** The inverse of {@link rollbackSuffix}; `undefined` if the job was not reverted. */
export function parseRollback(description: string): { readonly cause: string; readonly version: number } | undefined {
  const [cause = '', version = ''] = description.split(ROLLBACK);
  return /^\d+$/.test(version) ? { cause, version: Number(version) } : undefined;
}

const ENDED: ReadonlySet<string> = new Set<DeploymentStatus>(['successful', 'cancelled', 'failed']);

/** Whether the deployment can still change its status. */
export const isActiveDeployment = ({ status }: Pick<Deployment, 'status'>): boolean => !ENDED.has(status);

/** Whether a group waits for its canaries to be promoted. Nothing else of the group is updated meanwhile. */
export const isCanarying = (group: GroupDeployment | undefined): boolean =>
  group !== undefined && group.desiredCanaries > 0 && !group.promoted;
