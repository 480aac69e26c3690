import { FLAG, INTEGER, listOf, named, objectOf, orNull, TEXT } from '@steppe/http/schema';
import { CLIENT_STATUS, DEPLOYMENT_STATUS, JOB_STATUS } from '../shared/statuses.js';

const ALLOCATION = named(
  'JobStatusesAlloc',
  objectOf({
    ClientStatus: CLIENT_STATUS,
    DeploymentStatus: objectOf({ Canary: FLAG, Healthy: orNull(FLAG) }),
    FollowupEvalID: TEXT,
    Group: TEXT,
    HasPausedTask: FLAG,
    ID: TEXT,
    JobVersion: INTEGER,
    NodeID: TEXT,
  }),
);

const DEPLOYMENT = named(
  'JobStatusesLatestDeployment',
  objectOf({
    AllAutoPromote: FLAG,
    ID: TEXT,
    IsActive: FLAG,
    JobVersion: INTEGER,
    RequiresPromotion: FLAG,
    Status: DEPLOYMENT_STATUS,
    StatusDescription: TEXT,
  }),
);

/** A job with the status of its allocations. */
export const JOB_WITH_STATUSES = named(
  'JobStatusesJob',
  objectOf({
    Allocs: orNull(listOf(ALLOCATION)),
    ChildStatuses: orNull(listOf(JOB_STATUS)),
    Datacenters: orNull(listOf(TEXT)),
    GroupCountSum: INTEGER,
    ID: TEXT,
    IsPack: FLAG,
    LatestDeployment: orNull(DEPLOYMENT),
    ModifyIndex: INTEGER,
    Name: TEXT,
    Namespace: TEXT,
    NodePool: TEXT,
    ParentID: TEXT,
    Priority: INTEGER,
    Status: JOB_STATUS,
    Stop: FLAG,
    SubmitTime: INTEGER,
    Type: TEXT,
    Version: INTEGER,
  }),
);
