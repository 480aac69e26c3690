import { canonicalGroup } from './canonical/canonical-group.js';
import { withImplicitConstraints } from './canonical/implicit-constraints.js';
import { isFilled } from './document/decode-job.js';
import { fillJob } from './document/fill-job.js';
import { blockIn, withEach, type JobDocument } from './document/job-document.js';
import { SPECIFICATION_WIRE, type Job } from './job.js';
import { UPDATE_STRATEGY_WIRE, type UpdateStrategy } from './policies.js';

const NO_UPDATE: UpdateStrategy = {
  ...UPDATE_STRATEGY_WIRE.empty,
  staggerMs: 0,
  maxParallel: 0,
  healthCheck: '',
  minHealthyTimeMs: 0,
  healthyDeadlineMs: 0,
  progressDeadlineMs: 0,
};

export interface JobDefaults {
  /** `server.job_default_priority`. */
  readonly priority: number;
  readonly region: string;
  /** Default node pool of the job's namespace; default `default`. */
  readonly nodePool?: string;
}

/**
 * Canonicalizes a job for validation and storage: with all defaults filled in, and with values derived from the rest,
 * such as the signals that its nodes must support. Idempotent.
 */
export function canonicalJob(job: Job, defaults: JobDefaults): Job {
  const filled = isFilled(job) ? job : { ...job, ...SPECIFICATION_WIRE.decode(fillJob(documentOf(job)), 'Job') };
  return withImplicitConstraints({
    ...filled,
    region: job.region || defaults.region,
    priority: job.priority || defaults.priority,
    datacenters: job.datacenters.length === 0 ? ['*'] : job.datacenters,
    nodePool: job.nodePool || defaults.nodePool || 'default',
    parameterized: filled.parameterized && {
      ...filled.parameterized,
      payload: filled.parameterized.payload || 'optional',
    },
    update: ownUpdate(filled.update),
    taskGroups: filled.taskGroups.map((group) => canonicalGroup(group, filled)),
  });
}

/**
 * Canonicalizes a job that was read from a document with all defaults filled in. An empty name or type was then given
 * explicitly, and is kept for {@link jobProblems} to report.
 */
export const canonicalReadJob = (job: Job, defaults: JobDefaults): Job => ({
  ...canonicalJob(job, defaults),
  name: job.name,
  type: job.type,
});

/** Reconstructs what the job specifies. Where a field may be omitted, its zero value counts as omitted. */
function documentOf(job: Job): JobDocument {
  const document = Object.entries(SPECIFICATION_WIRE.encode(job)).filter(([, value]) => value !== '' && value !== 0);
  const said = Object.fromEntries(document) as JobDocument;
  return withEach(said, 'TaskGroups', (group) => withEach(withSaidRestarts(group), 'Tasks', withSaidRestarts));
}

/** A restart policy with only `attempts` takes the other fields from the defaults. */
function withSaidRestarts(block: JobDocument): JobDocument {
  const policy = blockIn(block, 'RestartPolicy');
  if (policy === undefined) return block;
  return { ...block, RestartPolicy: { ...policy, Mode: policy['Mode'] || null, Interval: policy['Interval'] || null } };
}

/** The job-level part of the update strategy. The rest belongs to its groups. */
const ownUpdate = (update: UpdateStrategy | undefined): UpdateStrategy =>
  update === undefined || update.maxParallel === 0
    ? NO_UPDATE
    : { ...NO_UPDATE, staggerMs: update.staggerMs, maxParallel: update.maxParallel };
