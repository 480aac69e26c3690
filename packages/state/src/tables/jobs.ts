import { JOB_SUBMISSION_WIRE, JOB_WIRE, SCALING_EVENT_WIRE, type Job, type JobKey } from '@steppe/domain';
import { hasAppMark } from '@steppe/domain/apps/internal';
import { domainsOfJob, isRoutedJob, uploadDigestsOf, VERSION_TAG_WIRE } from '@steppe/domain/internal';
import { fields, list, plainSchema, record, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, orderedNumber, type RowIndexes } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';
import { uploadKey } from './uploads.js';

/** Identifies a job in keys and indexes. A namespace contains no slash, and a job ID no space. */
export const jobKey = ({ namespace, id }: JobKey): string => `${namespace}/${id}`;

/** The fields of a {@link JobKey}. */
export const JOB_KEY = { namespace: v.string(), id: v.string() };

const VERSION_MARKS = fields({
  stable: v.exactOptional(v.boolean()),
  versionTag: v.optional(plainSchema(VERSION_TAG_WIRE)),
});
/** Fields of a job version that change after it was written. They override those in the stored version. */
export interface VersionMarks extends Infer<typeof VERSION_MARKS> {}

const JOB_ROW = fields({
  ...JOB_KEY,
  /** The newest version. */
  version: v.number(),
  /** `pending`, `running` or `dead`. */
  status: v.string(),
  /** By version. */
  marks: v.exactOptional(record<VersionMarks>(VERSION_MARKS)),
  /** Old versions that are kept only because allocations use them. */
  dropped: v.exactOptional(list(v.number())),
  /**
   * Set for an imported job that must not run. A `held` job waits for its release, a `partial` one for the rest of its
   * versions, and one that had `ended` before the import for a new version.
   */
  imported: v.exactOptional(v.picklist(['partial', 'held', 'ended'])),
});
/** Status of a job. Its specification is in {@link JOB_VERSIONS}. */
export interface JobRow extends Infer<typeof JOB_ROW>, RowIndexes {}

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

/** The CSI plugins that a job runs. */
export const csiPluginIdsOf = ({ taskGroups }: Job): readonly string[] => [
  ...new Set(taskGroups.flatMap(({ tasks }) => tasks.flatMap(({ csiPlugin }) => csiPlugin?.id ?? []))),
];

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
    upload: {
      values: ({ namespace, taskGroups }) =>
        uploadDigestsOf(taskGroups).map((digest) => uploadKey({ namespace, digest })),
    },
    routed: { values: (job) => (isRoutedJob(job) ? job.namespace : undefined) },
    // Every job with an app's mark is indexed, as in earlier releases, because a narrower index could change who owns a
    // domain.
    domain: { values: (job) => (hasAppMark(job) ? domainsOfJob(job) : undefined) },
    csiPlugin: { values: csiPluginIdsOf },
    system: { values: ({ type, stop }) => (type === 'system' && !stop ? 'true' : undefined) },
  },
});

const JOB_SUBMISSION_ROW = fields({
  ...plainSchema(JOB_SUBMISSION_WIRE).entries,
  ...JOB_KEY,
  version: v.number(),
});
/** Source text of job versions, by {@link jobVersionKey}, if it was submitted. */
export interface JobSubmissionRow extends Infer<typeof JOB_SUBMISSION_ROW>, RowIndexes {}

export const JOB_SUBMISSIONS = defineTable<JobSubmissionRow>({
  name: 'job_submissions',
  isBuiltIn: true,
  key: (row) => jobVersionKey(row, row.version),
  codec: checkedJsonCodec(JOB_SUBMISSION_ROW, ['source']),
  indexes: { job: { values: jobKey } },
});

const SCALING_EVENTS_ROW = fields({
  ...JOB_KEY,
  group: v.string(),
  /** The newest event has the `createIndex` 0. It stands for the row's last write, whose index is unknown in advance. */
  events: list(plainSchema(SCALING_EVENT_WIRE)),
});
/** Scaling events of a task group, newest first. */
export interface ScalingEventsRow extends Infer<typeof SCALING_EVENTS_ROW>, RowIndexes {}

export const scalingEventsKey = (job: JobKey, group: string): string => `${jobKey(job)} ${group}`;

/** By {@link scalingEventsKey}. */
export const SCALING_EVENTS = defineTable<ScalingEventsRow>({
  name: 'scaling_events',
  isBuiltIn: true,
  key: (row) => scalingEventsKey(row, row.group),
  codec: checkedJsonCodec(SCALING_EVENTS_ROW, []),
  indexes: { job: { values: jobKey } },
});
