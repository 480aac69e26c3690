import { integer, JOB_WIRE, list as wireList, text, type WireOf } from '@steppe/domain';
import { uploadDigestsOf, wireSchema } from '@steppe/domain/internal';
import { fields, list, record, type Infer } from '@steppe/domain/schema/internal';
import { reservedName } from '@steppe/values/internal';
import * as v from 'valibot';
import { checkedJsonCodec } from '../table/checked-json-codec.js';
import { defineTable, type RowIndexes } from '../table/table.js';
import { schemaCodec } from '../table/wire-codec.js';
import { JOB_KEY, jobKey, jobVersionKey } from './jobs.js';
import { uploadKey } from './uploads.js';

const RELEASE = fields({
  /** The first and the last version of the service job that belong to it. */
  version: v.number(),
  lastVersion: v.number(),
  timeMs: v.number(),
  author: v.string(),
  commit: v.string(),
  kind: v.picklist(['code', 'values', 'revert']),
  origin: v.number(),
  isAutomatic: v.boolean(),
  outcome: v.picklist(['pending', 'deployed', 'failed', 'cancelled']),
  description: v.string(),
  /** The version in the key of its row in {@link APP_CONTENTS}, which may be missing. A revert shares that row. */
  content: v.number(),
  /** Whether its cron jobs came with it. Otherwise, they are those that were registered in its time. */
  isHandedIn: v.boolean(),
  cronNames: list(v.string()),
  /** On whose behalf the leader registers its cron jobs. */
  submitter: v.exactOptional(fields({ accessorId: v.string(), name: v.string(), isManagement: v.boolean() })),
  /**
   * Who has submitted the release's code: an accessor ID, or `management`. It is empty for a release that was made in
   * another way.
   */
  builder: v.exactOptional(v.string()),
  /** Whether its stored values differ from those of the release before it. Absent means no, or not recorded. */
  changesValues: v.exactOptional(v.boolean()),
});
export interface StoredRelease extends Infer<typeof RELEASE> {}

const CRON_TASK = fields({
  name: v.string(),
  /** Its job is `held` by the stopped app, `paused` by a user, or `removed` by a release. */
  state: v.picklist(['scheduled', 'held', 'paused', 'removed']),
  /** The last version of its job that the record has seen; -1 for none, as in the next two fields. */
  jobVersion: v.number(),
  /** The release whose cron job that is. */
  release: v.number(),
  /** Only a later release than this one replaces the job. */
  followed: v.number(),
  problem: v.string(),
});
export interface StoredCronTask extends Infer<typeof CRON_TASK> {}

const APP = fields({
  ...JOB_KEY,
  keepStopped: v.boolean(),
  /** The oldest build rules of `steppe deploy` that the app's job may claim. */
  leastRules: v.exactOptional(v.number()),
  /** The newest first. */
  releases: list(RELEASE),
  cronTasks: list(CRON_TASK),
  initialValues: record<string>(v.string()),
  volumes: list(fields({ name: v.string(), source: v.string(), id: v.string(), nodeId: v.string() })),
  succeededSteps: list(v.string()),
});
export interface AppRecord extends Infer<typeof APP> {}

/** By the {@link jobKey} of the app's service job. */
export const APPS = defineTable<AppRecord & RowIndexes>({
  name: reservedName('apps'),
  isBuiltIn: true,
  key: jobKey,
  codec: checkedJsonCodec(APP, ['namespace', 'id', 'releases', 'volumes']),
  indexes: { undeployed: { values: ({ namespace, releases }) => (releases.length === 0 ? namespace : undefined) } },
});

const DOMAIN_OWNER = fields({ domain: v.string(), ...JOB_KEY });

/** The app that has had a domain first, by that domain. A row counts only while its app is served and names the domain. */
export const DOMAIN_OWNERS = defineTable<Infer<typeof DOMAIN_OWNER> & RowIndexes>({
  name: reservedName('domain_owners'),
  isBuiltIn: true,
  key: ({ domain }) => domain,
  codec: checkedJsonCodec(DOMAIN_OWNER, ['domain', 'namespace', 'id']),
  indexes: { job: { values: jobKey } },
});

const CONTENT_WIRE = wireSchema({
  namespace: text('Namespace'),
  id: text('ID'),
  version: integer('Version'),
  /** JSON, or empty. */
  spec: text('Spec'),
  cronJobs: wireList('CronJobs', JOB_WIRE),
  createIndex: integer('CreateIndex'),
  modifyIndex: integer('ModifyIndex'),
});

/** The large parts of releases, which a change of the app's record does not write again. By {@link jobVersionKey}. */
export const APP_CONTENTS = defineTable<WireOf<typeof CONTENT_WIRE>>({
  name: reservedName('app_contents'),
  isBuiltIn: true,
  key: (row) => jobVersionKey(row, row.version),
  codec: schemaCodec(CONTENT_WIRE, 'AppContent', { required: ['ID', 'Spec'] }),
  indexes: {
    job: { values: jobKey },
    upload: {
      values: ({ namespace, cronJobs }) =>
        uploadDigestsOf(cronJobs.flatMap(({ taskGroups }) => taskGroups)).map((digest) =>
          uploadKey({ namespace, digest }),
        ),
    },
  },
});
