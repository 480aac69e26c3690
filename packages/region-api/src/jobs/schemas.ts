import { JOB_SUBMISSION_WIRE, JOB_WIRE, SCALING_EVENT_WIRE } from '@steppe/domain';
import type { Shape } from '@steppe/http/schema';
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
} from '@steppe/http/schema';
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

export const JOB_SUMMARY = named(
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

/** A job in lists. */
export const JOB_STUB = named(
  'JobListStub',
  objectOf(
    {
      CreateIndex: INTEGER,
      Datacenters: orNull(listOf(TEXT)),
      ID: TEXT,
      JobModifyIndex: INTEGER,
      JobSummary: JOB_SUMMARY,
      ModifyIndex: INTEGER,
      Multiregion: { type: 'null' },
      Name: TEXT,
      Namespace: TEXT,
      NodePool: TEXT,
      ParameterizedJob: FLAG,
      ParentID: TEXT,
      Periodic: FLAG,
      Priority: INTEGER,
      Status: JOB_STATUS,
      StatusDescription: TEXT,
      Stop: FLAG,
      SubmitTime: INTEGER,
      Type: TEXT,
      Version: INTEGER,
    },
    { Meta: mapOf(TEXT) },
  ),
);

/** The reply to every change of a job. */
export const JOB_WRITTEN = named(
  'JobRegisterResponse',
  objectOf({
    EvalCreateIndex: INTEGER,
    EvalID: TEXT,
    Index: INTEGER,
    JobModifyIndex: INTEGER,
    KnownLeader: FLAG,
    LastContact: INTEGER,
    NextToken: TEXT,
    Warnings: TEXT,
  }),
);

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

/** A command that users may run in a task. */
export const JOB_ACTION = named(
  'JobAction',
  objectOf({ Args: orNull(listOf(TEXT)), Command: TEXT, Name: TEXT, TaskGroupName: TEXT, TaskName: TEXT }),
);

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
