import { JOB_SUBMISSION_WIRE, JOB_WIRE } from '@steppe/domain';
import {
  accepted,
  ANYTHING,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  named,
  objectOf,
  oneOf,
  orNull,
  TEXT,
} from '@steppe/http/schema';

const KIND = oneOf('code', 'values', 'revert');
const SPEC = {
  ...orNull(mapOf(ANYTHING)),
  description: 'What the submitter has recorded. The servers do not read it.',
};
const VOLUMES = listOf(named('AppVolume', objectOf({ ID: TEXT, Name: TEXT, NodeID: TEXT, Source: TEXT })));
const INITIAL_VALUES = { ...mapOf(TEXT), description: 'The item keys of values that precede the first release.' };

const RELEASE = named(
  'AppRelease',
  objectOf(
    {
      Author: TEXT,
      Automatic: { ...FLAG, description: 'Whether it is the revert after a failed rollout.' },
      Commit: TEXT,
      Description: { ...TEXT, description: 'The cause of a failure.' },
      Kind: KIND,
      Origin: { ...INTEGER, description: 'For a revert, the origin of the release that it repeats; else its version.' },
      Outcome: oneOf('pending', 'deployed', 'failed', 'cancelled'),
      Revertible: FLAG,
      Spec: SPEC,
      Time: { ...INTEGER, description: 'Unix nanoseconds.' },
      Version: { ...INTEGER, description: 'The version of the service job that began it.' },
    },
    {
      Builder: { ...TEXT, description: 'The accessor ID of the token that has handed it in as code, or management.' },
      ChangesValues: { ...FLAG, description: 'Present if it is known to have changed stored values.' },
    },
  ),
);

const CRON_TASK = objectOf({
  Name: TEXT,
  Paused: FLAG,
  Problem: { ...TEXT, description: 'Why its job does not follow the release that serves.' },
  Release: { ...orNull(INTEGER), description: 'The release of its job; null if that is edited or unknown.' },
});

export const APP = named(
  'App',
  objectOf(
    {
      CreateIndex: INTEGER,
      CronTasks: listOf(CRON_TASK),
      Domains: listOf(TEXT),
      InitialValues: INITIAL_VALUES,
      KeepStopped: { ...FLAG, description: 'Whether new releases are stored stopped.' },
      ModifyIndex: INTEGER,
      Name: TEXT,
      Namespace: TEXT,
      Releases: { ...listOf(RELEASE), description: 'The newest first.' },
      Serving: { ...orNull(INTEGER), description: 'The version of the release that serves.' },
      Stopped: FLAG,
      SucceededSteps: listOf(TEXT),
      Volumes: VOLUMES,
    },
    {
      LeastRules: { ...INTEGER, description: 'The oldest rules of steppe deploy that its job may claim.' },
    },
  ),
);

export const UPDATE_REQUEST = objectOf(
  {},
  { InitialValues: INITIAL_VALUES, Volumes: VOLUMES, SucceededSteps: listOf(TEXT) },
);

export const RELEASE_REQUEST = objectOf(
  { CronJobs: listOf(accepted(JOB_WIRE)), Job: accepted(JOB_WIRE), JobModifyIndex: INTEGER, Kind: KIND, Spec: SPEC },
  {
    Author: TEXT,
    Commit: TEXT,
    RevertOf: INTEGER,
    RevertValues: FLAG,
    Submission: orNull(accepted(JOB_SUBMISSION_WIRE)),
  },
);

export const REVERT_REQUEST = objectOf({ Version: INTEGER }, { JobModifyIndex: INTEGER, KeepValues: FLAG });
export const REVERTED = objectOf({ Remark: TEXT, Warnings: TEXT });

const USE = objectOf({ Bytes: INTEGER, Domains: INTEGER, Routes: INTEGER });

const SHARE = objectOf({
  LeftOut: {
    ...listOf(objectOf({ Domains: INTEGER, Instances: INTEGER, Job: TEXT, Name: TEXT })),
    description: 'Up to 100 services, with how many of their domains and instances the ingress leaves out.',
  },
  Limit: USE,
  Namespace: TEXT,
  Use: { ...USE, description: 'Including what is left out, and instances that do not run yet.' },
});

export const INGRESS = named(
  'IngressStatus',
  objectOf(
    {
      Address: {
        ...TEXT,
        description: 'That of its node; empty unless it is healthy and serves one of the namespaces.',
      },
      Domains: listOf(
        objectOf({
          App: TEXT,
          Name: TEXT,
          Namespace: TEXT,
          Taken: { ...FLAG, description: 'Whether another app owns it.' },
        }),
      ),
      HasController: { ...FLAG, description: 'Without one, it routes by tags alone.' },
      Namespaces: { ...listOf(TEXT), description: 'Those of the requested namespaces that it serves.' },
    },
    {
      Counters: objectOf({
        AllocID: {
          ...TEXT,
          description: 'The allocation that has the counters; empty unless they are on and it is healthy.',
        },
        Enabled: { ...FLAG, description: 'Whether it counts the failed requests of apps. That of 0.6.0 does not.' },
      }),
      RequestLog: objectOf({
        AllocID: { ...TEXT, description: 'The allocation that has the log; empty unless it is on and healthy.' },
        Enabled: { ...FLAG, description: 'Whether it logs the requests of those namespaces.' },
      }),
      Shares: { ...listOf(SHARE), description: 'One for each of those namespaces.' },
      Uncertified: {
        ...listOf(TEXT),
        description: 'The domains for which no certificate is stored. Missing if the servers cannot tell.',
      },
    },
  ),
);

const ROUTED = {
  Instances: listOf(
    objectOf({
      Address: TEXT,
      Canary: FLAG,
      Health: TEXT,
      JobVersion: INTEGER,
      OwnPorts: listOf(INTEGER),
      OwnsAddress: FLAG,
      Port: INTEGER,
      Tags: listOf(TEXT),
    }),
  ),
  Name: TEXT,
  Namespace: TEXT,
};

export const ROUTES = objectOf({
  Apps: listOf(
    objectOf({ Domains: { ...listOf(TEXT), description: 'Those that it owns.' }, ...ROUTED }, { CreateIndex: INTEGER }),
  ),
  Grants: listOf(objectOf({ Domain: TEXT, Namespace: TEXT })),
  Index: { ...INTEGER, description: 'The table has all changes up to this index.' },
  Namespaces: listOf(objectOf({ Domains: INTEGER, Name: TEXT, Orders: INTEGER, Routes: INTEGER, Trust: listOf(TEXT) })),
  NodeAddresses: listOf(TEXT),
  Services: { ...listOf(objectOf(ROUTED)), description: 'Other services that have tags for Traefik.' },
});
