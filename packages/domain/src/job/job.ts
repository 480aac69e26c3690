import {
  bytes,
  decimal,
  flag,
  integer,
  list,
  object,
  text,
  textList,
  textMap,
  unixTime,
  wireSchema,
  type WireOf,
} from '../wire/wire-schema.js';
import { always, among, asArgument, filledLate, jsonOnly, labelled, named } from '../wire/written-form.js';
import { AFFINITY_WIRE, CONSTRAINT_WIRE, SPREAD_WIRE } from './constraint.js';
import { MULTIREGION_WIRE, PARAMETERIZED_WIRE, PERIODIC_WIRE } from './launches.js';
import { MIGRATE_STRATEGY_WIRE, RESCHEDULE_POLICY_WIRE, UPDATE_STRATEGY_WIRE } from './policies.js';
import type { JobNetwork } from './resources.js';
import { TASK_GROUP_WIRE } from './task-group.js';
import { CHOICES } from './choices.js';

export type JobStatus = 'pending' | 'running' | 'dead';

/** Information about a job for user interfaces. */
const UI_WIRE = wireSchema('JobUI', {
  description: always(text('Description')),
  links: named(
    'link',
    list('Links', wireSchema({ label: always(text('Label')), url: always(named('url', text('URL'))) })),
  ),
});

/** A user-defined name for a version of a job. */
export const VERSION_TAG_WIRE = wireSchema('JobVersionTag', {
  name: text('Name'),
  description: text('Description'),
  /** Larger than a safe integer, so its last digits are not exact. */
  taggedTimeNs: decimal('TaggedTime'),
});
export type VersionTag = WireOf<typeof VERSION_TAG_WIRE>;

/** The specification written by the job's author. Servers maintain the other fields of a {@link Job}. */
const SPECIFICATION = {
  region: text('Region'),
  namespace: text('Namespace'),
  id: named('id', text('ID')),
  name: text('Name'),
  /** `service`, `batch`, `system` or `sysbatch`. */
  type: among(CHOICES.jobType, text('Type')),
  /** From 1 to the agent's `job_max_priority`; 0 stands for the default. */
  priority: integer('Priority'),
  /** Whether a plan is applied atomically. */
  allAtOnce: flag('AllAtOnce'),
  datacenters: textList('Datacenters'),
  nodePool: text('NodePool'),
  constraints: named('constraint', list('Constraints', CONSTRAINT_WIRE)),
  affinities: named('affinity', list('Affinities', AFFINITY_WIRE)),
  spreads: named('spread', list('Spreads', SPREAD_WIRE)),
  taskGroups: labelled('group', list('TaskGroups', TASK_GROUP_WIRE)),
  update: object('Update', UPDATE_STRATEGY_WIRE),
  migrate: filledLate(object('Migrate', MIGRATE_STRATEGY_WIRE)),
  /** Default for the job's groups, like `migrate`. */
  reschedulePolicy: filledLate(object('Reschedule', RESCHEDULE_POLICY_WIRE)),
  meta: asArgument(textMap('Meta')),
  multiregion: object('Multiregion', MULTIREGION_WIRE),
  periodic: object('Periodic', PERIODIC_WIRE),
  parameterized: named('parameterized', object('ParameterizedJob', PARAMETERIZED_WIRE)),
  ui: named('ui', object('UI', UI_WIRE)),
  consulNamespace: jsonOnly(text('ConsulNamespace')),
  vaultNamespace: jsonOnly(text('VaultNamespace')),
};

/** The specification written by the job's author. */
export const SPECIFICATION_WIRE = wireSchema(SPECIFICATION);

/** A job in the API's JSON. */
export const JOB_WIRE = wireSchema('Job', {
  ...SPECIFICATION,
  /** Whether a user has stopped the job. */
  stop: jsonOnly(flag('Stop')),
  /** {@link JobStatus}. */
  status: jsonOnly(text('Status')),
  statusDescription: jsonOnly(text('StatusDescription')),
  parentId: jsonOnly(text('ParentID')),
  /** Whether it was dispatched from a parameterized job. */
  dispatched: always(jsonOnly(flag('Dispatched'))),
  dispatchIdempotencyToken: filledLate(jsonOnly(text('DispatchIdempotencyToken'))),
  /** Payload of the dispatch; base64 in JSON. */
  payload: jsonOnly(bytes('Payload')),
  nomadTokenId: jsonOnly(text('NomadTokenID')),
  stable: jsonOnly(flag('Stable')),
  /** Number of changes to the specification, starting at 0. */
  version: jsonOnly(integer('Version')),
  submitTimeMs: jsonOnly(unixTime('SubmitTime')),
  /** Index of the last change to the specification. */
  jobModifyIndex: jsonOnly(integer('JobModifyIndex')),
  createIndex: jsonOnly(integer('CreateIndex')),
  modifyIndex: jsonOnly(integer('ModifyIndex')),
  versionTag: jsonOnly(object('VersionTag', VERSION_TAG_WIRE)),
});
export type Job = WireOf<typeof JOB_WIRE>;

/** Identifies a job. Jobs with the same id in two namespaces are different jobs. */
export interface JobKey {
  readonly namespace: string;
  readonly id: string;
}

/** Whether two versions of a job have the same specification. */
export const sameSpecification = (a: Job, b: Job): boolean => shown(a) === shown(b);

const shown = (job: Job): string =>
  SPECIFICATION_WIRE.write({
    ...job,
    taskGroups: job.taskGroups.map((group) => ({ ...group, networks: group.networks.map(withMode) })),
  });

/** A network without a mode uses the host's network. */
const withMode = (network: JobNetwork): JobNetwork => ({ ...network, mode: network.mode || 'host' });
