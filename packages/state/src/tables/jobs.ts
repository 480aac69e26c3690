import type { Job, JobKey, JobSubmission, ScalingEvent } from '@steppe/domain';
import {
  decimal,
  flag,
  JOB_SUBMISSION_WIRE,
  JOB_WIRE,
  list,
  map,
  object,
  optional,
  SCALING_EVENT_WIRE,
  text,
  wireSchema,
} from '@steppe/domain';
import { checkedJsonCodec, fieldsOf, numberList } from '../table/stored-fields.js';
import { defineTable, orderedNumber } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';

/** Identifies a job in keys and indexes. A namespace contains no slash, and a job ID no space. */
export const jobKey = ({ namespace, id }: JobKey): string => `${namespace}/${id}`;

/** Fields of a job version that change after it was written. They override those in the stored version. */
export interface VersionMarks extends Partial<Pick<Job, 'stable' | 'versionTag'>> {}

/** Status of a job. Its specification is in {@link JOB_VERSIONS}. */
export interface JobRow extends JobKey {
  /** The newest version. */
  readonly version: number;
  /** `pending`, `running` or `dead`. */
  readonly status: string;
  /** By version. */
  readonly marks?: Readonly<Record<string, VersionMarks>>;
  /** Old versions that are kept only because allocations use them. */
  readonly dropped?: readonly number[];
  /**
   * Set for an imported job that must not run. A `held` job waits for its release, a `partial` one for the rest of its
   * versions, and one that had `ended` before the import for a new version.
   */
  readonly imported?: 'partial' | 'held' | 'ended';
  readonly createIndex: number;
  readonly modifyIndex: number;
}

const KEY = fieldsOf(text, 'namespace', 'id');
const TAG = wireSchema({ ...fieldsOf(text, 'name', 'description'), taggedTimeNs: decimal('') });
const JOB_ROW = wireSchema({
  ...KEY,
  version: decimal(''),
  status: text(''),
  marks: optional(map('', wireSchema({ stable: optional(flag('')), versionTag: object('', TAG) }))),
  dropped: optional(numberList()),
  imported: optional(text('')),
});

/** By {@link jobKey}. */
export const JOBS = defineTable<JobRow>({
  name: 'jobs',
  isBuiltIn: true,
  key: jobKey,
  codec: checkedJsonCodec(JOB_ROW, ['version', 'status']),
  indexes: {
    modified: { values: ({ modifyIndex }) => orderedNumber(modifyIndex) },
    held: { values: ({ imported }) => (imported === 'held' || imported === 'partial' ? 'true' : undefined) },
  },
});

/** Key of a job version. The keys of one job sort by version. */
export const jobVersionKey = (job: JobKey, version: number): string => `${jobKey(job)} ${orderedNumber(version)}`;

/** Identifies the dispatch that a job comes from, if its request had an idempotency token. */
export const dispatchKey = ({
  namespace,
  parentId,
  dispatchIdempotencyToken: token,
}: Pick<Job, 'namespace' | 'parentId' | 'dispatchIdempotencyToken'>): string | undefined =>
  token === '' ? undefined : `${jobKey({ namespace, id: parentId })} ${token}`;

/**
 * Specifications of jobs, by {@link jobVersionKey}. A row is written only once, so its index is the job modify index of
 * its version.
 */
export const JOB_VERSIONS = defineTable<Job>({
  name: 'job_versions',
  isBuiltIn: true,
  key: (job) => jobVersionKey(job, job.version),
  codec: schemaCodec(JOB_WIRE, 'Job', { required: ['Type', 'Stop', 'TaskGroups'] }),
  // Keeps the job in lists, and lets it be replaced or stopped.
  placeholder: ({ key }) => {
    const [, namespace, id, version = ''] = /^([^/]+)\/(.+) ([0-9a-f]+)$/s.exec(key) ?? [];
    if (namespace === undefined || id === undefined) return undefined;
    const statusDescription = 'This version cannot be read. Submit the job again.';
    return {
      ...JOB_WIRE.empty,
      namespace,
      id,
      name: id,
      type: 'service',
      version: Number.parseInt(version, 16),
      statusDescription,
    };
  },
  indexes: {
    job: { values: jobKey },
    dispatch: { values: dispatchKey },
    system: { values: ({ type, stop }) => (type === 'system' && !stop ? 'true' : undefined) },
  },
});

/** Source text of job versions, by {@link jobVersionKey}, if it was submitted. */
export interface JobSubmissionRow extends JobKey, JobSubmission {
  readonly version: number;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

export const JOB_SUBMISSIONS = defineTable<JobSubmissionRow>({
  name: 'job_submissions',
  isBuiltIn: true,
  key: (row) => jobVersionKey(row, row.version),
  codec: checkedJsonCodec(wireSchema({ ...JOB_SUBMISSION_WIRE.fields, ...KEY, version: decimal('') }), ['source']),
  indexes: { job: { values: jobKey } },
});

/** Scaling events of a task group, newest first. */
export interface ScalingEventsRow extends JobKey {
  readonly group: string;
  /** The newest event has the `createIndex` 0. It stands for the row's last write, whose index is unknown in advance. */
  readonly events: readonly ScalingEvent[];
  readonly createIndex: number;
  readonly modifyIndex: number;
}

export const scalingEventsKey = (job: JobKey, group: string): string => `${jobKey(job)} ${group}`;

/** By {@link scalingEventsKey}. */
export const SCALING_EVENTS = defineTable<ScalingEventsRow>({
  name: 'scaling_events',
  isBuiltIn: true,
  key: (row) => scalingEventsKey(row, row.group),
  codec: checkedJsonCodec(wireSchema({ ...KEY, group: text(''), events: list('', SCALING_EVENT_WIRE) }), []),
  indexes: { job: { values: jobKey } },
});
