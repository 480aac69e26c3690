import { goQuote } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { Constraint } from './constraint.js';
import { decodeJob } from './document/decode-job.js';
import { readGivenFields } from './document/read-job-document.js';
import { unknownFieldWarnings } from './document/unknown-fields.js';
import type { Job } from './job.js';
import { DISCONNECT_STRATEGY_WIRE, UPDATE_STRATEGY_WIRE } from './policies.js';
import type { TaskGroup } from './task-group.js';

/** A job of Nomad 1.4 or later, in the form that has the same effect on Steppe. */
export interface NomadJob {
  readonly job: Job;
  /** The changes that its job file needs, too. */
  readonly conversions: readonly string[];
  /** Settings that Nomad acts on, and Steppe cannot store. */
  readonly omissions: readonly string[];
}

interface Source {
  readonly job: Job;
  /** Up to Nomad 1.9, every group gets a `consul` block. */
  readonly addsConsulBlock: boolean;
  /** Up to Nomad 1.10, system jobs have no deployments, and `stagger` paces their updates. */
  readonly hasStagger: boolean;
}

/** @returns `undefined` if the group needs no change. A change of what Nomad itself has added has no notes. */
type Conversion = (
  group: TaskGroup,
  source: Source,
) => { readonly change: Partial<TaskGroup>; readonly notes?: readonly string[] } | undefined;

const CONVERSIONS: readonly Conversion[] = [
  withoutConsulConstraints,
  withoutConsulBlock,
  withoutSysbatchReschedule,
  withDisconnect,
  withoutStagger,
  withTimeToKill,
];

/** Decodes a job as Nomad's API returns it. @throws FIELD_INVALID */
export function decodeNomadJob(json: unknown): NomadJob {
  const job = decodeJob(readGivenFields(json));
  // Nomad returns every field that it knows, so the fields tell its version.
  const task = firstOf(firstOf(json, 'TaskGroups'), 'Tasks');
  const source = {
    job,
    addsConsulBlock: hasField(json, 'ConsulToken'),
    hasStagger: hasField(json, 'NomadTokenID') && !hasField(task, 'Secrets'),
  };
  const conversions: string[] = [];
  const taskGroups = job.taskGroups.map((given) =>
    CONVERSIONS.reduce((group, convert) => {
      const { change, notes = [] } = convert(group, source) ?? {};
      conversions.push(...notes.map((note) => `group ${goQuote(group.name)}: ${note}`));
      return { ...group, ...change };
    }, given),
  );
  const unknown = unknownFieldWarnings(json).map((warning) => `some settings, because ${warning}`);
  return { job: { ...job, taskGroups }, conversions, omissions: [...vaultOmissions(job), ...unknown] };
}

const hasField = (json: unknown, name: string): boolean => isObject(json) && name in json;

function firstOf(json: unknown, name: string): unknown {
  const list = isObject(json) ? json[name] : undefined;
  return Array.isArray(list) ? list[0] : undefined;
}

const vaultOmissions = ({ taskGroups }: Job): readonly string[] =>
  taskGroups
    .flatMap(({ tasks }) => tasks)
    .flatMap(({ name, vault }) =>
      vault === undefined || vault.policies.length === 0
        ? []
        : `the Vault policies of task ${goQuote(name)}: give it a role with ${vault.policies.join(', ')}`,
    );

/** Steppe registers services with the provider `consul` on nodes without Consul, too. */
function withoutConsulConstraints({ constraints, tasks }: TaskGroup): ReturnType<Conversion> {
  const isOwn = ({ left, operand, right }: Constraint): boolean =>
    !(left === '${attr.consul.version}' && operand === 'semver' && /^>= 1\.[78]\.0$/.test(right));
  const ownTasks = tasks.map((task) => ({ ...task, constraints: task.constraints.filter(isOwn) }));
  return { change: { constraints: constraints.filter(isOwn), tasks: ownTasks } };
}

function withoutConsulBlock({ consul }: TaskGroup, { addsConsulBlock }: Source): ReturnType<Conversion> {
  const isDefault =
    consul?.partition === '' && [consul.namespace, consul.cluster].every((name) => name === '' || name === 'default');
  return addsConsulBlock && isDefault ? { change: { consul: undefined } } : undefined;
}

/** Earlier versions give every sysbatch job a policy, which is no longer valid. */
function withoutSysbatchReschedule({ reschedulePolicy: policy }: TaskGroup, { job }: Source): ReturnType<Conversion> {
  if (job.type !== 'sysbatch' || policy === undefined) return undefined;
  const notes = policy.attempts > 0 || policy.unlimited ? ['reschedule is removed from a sysbatch job'] : [];
  return { change: { reschedulePolicy: undefined }, notes };
}

function withDisconnect(group: TaskGroup): ReturnType<Conversion> {
  const { maxClientDisconnectMs: lostMs, stopAfterClientDisconnectMs: stopMs, preventRescheduleOnLost } = group;
  const notes = [
    ...(lostMs === undefined ? [] : ['max_client_disconnect becomes disconnect.lost_after']),
    ...(stopMs === undefined ? [] : ['stop_after_client_disconnect becomes disconnect.stop_on_client_after']),
    ...(preventRescheduleOnLost ? ['prevent_reschedule_on_lost becomes disconnect.replace = false'] : []),
  ];
  if (notes.length === 0) return undefined;
  const given = group.disconnect ?? DISCONNECT_STRATEGY_WIRE.empty;
  const disconnect = {
    ...given,
    lostAfterMs: lostMs ?? given.lostAfterMs,
    stopOnClientAfterMs: stopMs ?? given.stopOnClientAfterMs,
    replace: given.replace && !preventRescheduleOnLost,
  };
  const removed = { maxClientDisconnectMs: undefined, stopAfterClientDisconnectMs: undefined };
  return { change: { ...removed, preventRescheduleOnLost: false, disconnect }, notes };
}

function withoutStagger({ update }: TaskGroup, { job, hasStagger }: Source): ReturnType<Conversion> {
  if (!hasStagger || job.type !== 'system' || update === undefined || update.maxParallel === 0) return undefined;
  // The deadlines include the healthy time, so they grow with it.
  const addedMs = Math.max(0, update.staggerMs - update.minHealthyTimeMs);
  const paced = {
    ...update,
    staggerMs: UPDATE_STRATEGY_WIRE.empty.staggerMs,
    minHealthyTimeMs: update.staggerMs,
    healthyDeadlineMs: update.healthyDeadlineMs + addedMs,
    progressDeadlineMs: update.progressDeadlineMs && update.progressDeadlineMs + addedMs,
  };
  return { change: { update: paced }, notes: ['update.stagger becomes update.min_healthy_time'] };
}

/** Nomad 1.4 accepts a `kill_timeout` beyond the progress deadline. */
function withTimeToKill({ update, tasks }: TaskGroup, { job }: Source): ReturnType<Conversion> {
  if (job.type !== 'service') return undefined;
  const killMs = tasks.reduce((longest, { killTimeoutMs }) => Math.max(longest, killTimeoutMs), 0);
  if (update === undefined || update.progressDeadlineMs === 0 || killMs <= update.progressDeadlineMs) return undefined;
  const notes = ['update.progress_deadline is raised to the longest kill_timeout'];
  return { change: { update: { ...update, progressDeadlineMs: killMs } }, notes };
}
