import { JOB_SUBMISSION_WIRE, JOB_WIRE, SCALING_EVENT_WIRE, type Job, type Task, type TaskGroup } from '@steppe/domain';
import {
  absent,
  computed,
  encoderOf,
  field,
  optionalField,
  unixNanoseconds,
  withEncoder,
} from '@steppe/domain/internal';
import {
  accepted,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  orNull,
  TEXT,
  withFields,
  written,
  type JsonType,
  type Shape,
} from '@steppe/http/schema';
import type { JobWrite } from '@steppe/region';
import { READ_META } from '../shared/read-meta.js';
import { JOB_STATUS } from '../shared/statuses.js';
import { JOB_DIFF } from './plan-schemas.js';

const COUNTS = named(
  'TaskGroupSummary',
  objectOf({
    Complete: INTEGER,
    Failed: INTEGER,
    Lost: INTEGER,
    Queued: INTEGER,
    Running: INTEGER,
    Starting: INTEGER,
    Unknown: INTEGER,
  }),
);

export const JOB_SUMMARY: JsonType<object> = named(
  'JobSummary',
  objectOf({
    Children: orNull(named('JobChildrenSummary', objectOf({ Dead: INTEGER, Pending: INTEGER, Running: INTEGER }))),
    CreateIndex: INTEGER,
    JobID: TEXT,
    ModifyIndex: INTEGER,
    Namespace: TEXT,
    Summary: mapOf(COUNTS),
  }),
);

/** Number of jobs that have a status. */
export const JOB_COUNT = named('JobCount', objectOf({ Count: INTEGER, Status: TEXT }));

interface ListedJob {
  readonly job: Job;
  readonly summary: object;
  readonly withMeta: boolean;
  readonly hasFaultyHelper?: boolean;
}

/** A job in lists. */
export const JOB_STUB = computed<ListedJob>('JobListStub')({
  CreateIndex: field(INTEGER, ({ job }) => job.createIndex),
  Datacenters: field(orNull(listOf(TEXT)), ({ job }) => job.datacenters),
  HasFaultyHelper: optionalField(
    { ...FLAG, description: 'Only with `brief`: whether it runs a faulty file server of an earlier `steppe deploy`.' },
    ({ hasFaultyHelper }) => hasFaultyHelper,
  ),
  ID: field(TEXT, ({ job }) => job.id),
  JobModifyIndex: field(INTEGER, ({ job }) => job.jobModifyIndex),
  JobSummary: field(JOB_SUMMARY, ({ summary }) => summary),
  Meta: optionalField(mapOf(TEXT), ({ job, withMeta }) => (withMeta ? job.meta : undefined)),
  ModifyIndex: field(INTEGER, ({ job }) => job.modifyIndex),
  Multiregion: absent(),
  Name: field(TEXT, ({ job }) => job.name),
  Namespace: field(TEXT, ({ job }) => job.namespace),
  NodePool: field(TEXT, ({ job }) => job.nodePool),
  ParameterizedJob: field(FLAG, ({ job }) => job.parameterized !== undefined && !job.dispatched),
  ParentID: field(TEXT, ({ job }) => job.parentId),
  Periodic: field(FLAG, ({ job }) => job.periodic !== undefined),
  Priority: field(INTEGER, ({ job }) => job.priority),
  Status: field(JOB_STATUS, ({ job }) => job.status),
  StatusDescription: field(TEXT, ({ job }) => job.statusDescription),
  Stop: field(FLAG, ({ job }) => job.stop),
  SubmitTime: field(withEncoder(INTEGER, unixNanoseconds), ({ job }) => job.submitTimeMs),
  Type: field(TEXT, ({ job }) => job.type),
  Version: field(INTEGER, ({ job }) => job.version),
});
export const encodeJobStub = encoderOf(JOB_STUB);

/** The reply to every change of a job. */
export const JOB_WRITTEN = computed<JobWrite>('JobRegisterResponse')({
  EvalCreateIndex: field(INTEGER, (write) => write.evalCreateIndex),
  EvalID: field(TEXT, (write) => write.evalId),
  Index: field(INTEGER, (write) => write.index),
  JobModifyIndex: field(INTEGER, (write) => write.jobModifyIndex),
  KnownLeader: field(FLAG, () => false),
  LastContact: field(INTEGER, () => 0),
  NextToken: field(TEXT, () => ''),
  Warnings: field(TEXT, (write) => write.warnings),
});
export const encodeJobWrite = encoderOf(JOB_WRITTEN);

/** Fields of every request that contains a complete job. */
const WITH_JOB: Readonly<Record<string, Shape>> = {
  EnforceIndex: FLAG,
  EvalPriority: INTEGER,
  JobModifyIndex: INTEGER,
  Namespace: TEXT,
  PreserveCounts: FLAG,
  PreserveResources: FLAG,
  Region: TEXT,
  Submission: orNull(accepted(JOB_SUBMISSION_WIRE)),
};

export const REGISTER_REQUEST = named('JobRegisterRequest', objectOf({ Job: accepted(JOB_WIRE) }, WITH_JOB));
export const PLAN_REQUEST = named('JobPlanRequest', objectOf({ Job: accepted(JOB_WIRE) }, { ...WITH_JOB, Diff: FLAG }));

/** The source of a job version. */
export const JOB_SOURCE = written(
  JOB_SUBMISSION_WIRE,
  withFields('JobSubmission', { JobID: TEXT, JobModifyIndex: INTEGER, Namespace: TEXT, Version: INTEGER }),
);

export const JOB_VERSIONS = named(
  'JobVersionsResponse',
  objectOf({ ...READ_META, Diffs: orNull(listOf(JOB_DIFF)), Versions: listOf(written(JOB_WIRE)) }),
);

interface JobAction {
  readonly group: TaskGroup;
  readonly task: Task;
  readonly action: Task['actions'][number];
}

/** A command that users may run in a task. */
export const JOB_ACTION = computed<JobAction>('JobAction')({
  Args: field(orNull(listOf(TEXT)), ({ action }) => (action.args.length === 0 ? null : action.args)),
  Command: field(TEXT, ({ action }) => action.command),
  Name: field(TEXT, ({ action }) => action.name),
  TaskGroupName: field(TEXT, ({ group }) => group.name),
  TaskName: field(TEXT, ({ task }) => task.name),
});
export const encodeJobAction = encoderOf(JOB_ACTION);

const GROUP_SCALE = named(
  'TaskGroupScaleStatus',
  objectOf({
    Desired: INTEGER,
    Events: orNull(listOf(written(SCALING_EVENT_WIRE))),
    Healthy: INTEGER,
    Placed: INTEGER,
    Running: INTEGER,
    Unhealthy: INTEGER,
  }),
);

export const JOB_SCALE = named(
  'JobScaleStatusResponse',
  objectOf({
    JobCreateIndex: INTEGER,
    JobID: TEXT,
    JobModifyIndex: INTEGER,
    JobStopped: FLAG,
    Namespace: TEXT,
    TaskGroups: mapOf(GROUP_SCALE),
  }),
);

export const TAGGED = named(
  'VersionTagResponse',
  objectOf({ ...READ_META, Description: TEXT, Name: TEXT, TaggedTime: INTEGER }),
);

export const FORCED = named(
  'PeriodicForceResponse',
  objectOf({ EvalCreateIndex: INTEGER, EvalID: TEXT, Index: INTEGER }),
);
export const DISPATCHED = named(
  'JobDispatchResponse',
  objectOf({
    DispatchedJobID: TEXT,
    EvalCreateIndex: INTEGER,
    EvalID: TEXT,
    Index: INTEGER,
    JobCreateIndex: INTEGER,
  }),
);
