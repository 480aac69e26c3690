import { canonicalJob, jobProblems, type Job, type Service } from '@steppe/domain';
import {
  hostNetworkProblems,
  canonicalReadJob,
  DEFAULT_NAMESPACE,
  DEFAULT_NODE_POOL,
  DEFAULT_VAULT_IDENTITY,
  deliveryProblems,
  jobWarnings,
  lacksVaultIdentity,
  problemText,
  sameSpecification,
  scalingProblem,
  supportWarnings,
} from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { NODES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { csiVolumeWarnings } from '../csi/job-warnings.js';
import { regionError } from '../errors.js';
import { readJob } from '../scheduling/job-rows.js';
import { schedulerConfiguration } from '../scheduling/scheduling-state-view.js';
import { changeProblem } from './change-problem.js';
import type { JobSettings } from './job-settings.js';
import { hasNodePool } from './node-pools.js';
import { readNamespace } from './store-job.js';
import { withVaultIdentity } from './vault-identity.js';

/** Settings of a service that Steppe's own registry does not have. */
const ONLY_IN_CONSUL: readonly (readonly [key: string, isIn: (service: Service) => boolean])[] = [
  ['tagged_addresses', ({ taggedAddresses }) => Object.keys(taggedAddresses).length > 0],
  ['weights', ({ weights }) => weights !== undefined],
  ['enable_tag_override', ({ enableTagOverride }) => enableTagOverride],
  ['kind', ({ kind }) => kind !== ''],
];

/** A job as it would be stored, with its validation problems. */
export interface ExaminedJob {
  readonly job: Job;
  readonly problems: readonly string[];
  /** Notices for the job's owner that do not prevent registration. */
  readonly warnings: readonly string[];
}

/** Fills in the defaults of a job, and finds every reason for which it cannot be registered. */
export function examineJob(reader: StateReader, given: Job, settings: JobSettings): ExaminedJob {
  const { job, problems, warnings } = checkJob(reader, given, settings);
  const others = [changeProblemOf(reader, job) ?? dispatchedProblem(reader, job), scalingProblem(job)].filter(
    (problem) => problem !== undefined,
  );
  return { job, problems: [...problems, ...others], warnings };
}

/** Fills in defaults and validates a job, including its references to the region's namespaces and node pools. */
export function checkJob(reader: StateReader, given: Job, settings: JobSettings): ExaminedJob {
  const namespace = readNamespace(reader, given.namespace || DEFAULT_NAMESPACE);
  const canonical = canonicalReadJob(withVaultIdentity(given, settings.vaultIdentity), {
    priority: Math.min(settings.defaultPriority, namespace?.limits?.maxPriority || Number.POSITIVE_INFINITY),
    region: settings.region,
    nodePool: namespace?.nodePoolConfiguration?.default || DEFAULT_NODE_POOL,
  });
  // Nomad: `global` stands for the agent's own region.
  const job = canonical.region === 'global' ? { ...canonical, region: settings.region } : canonical;
  const { memoryOversubscription } = schedulerConfiguration(reader);
  return {
    job,
    problems: [
      ...jobProblems(job, { ...settings, surroundings: { namespace, hasNodePool: hasNodePool(reader, job.nodePool) } }),
      ...hostNetworkProblems(job, namespace),
      ...regionProblems(job, settings),
      ...deliveryProblems(job),
    ],
    warnings: [
      ...jobWarnings(job, { memoryOversubscription }),
      ...consulWarnings(reader, job),
      ...csiVolumeWarnings(reader, job),
      ...(settings.hasVault === true ? vaultWarnings(job) : []),
      ...supportWarnings(given, job, settings.driverSchemas),
    ],
  };
}

/** Returns a valid job as it is stored, with warnings. @throws JOB_INVALID listing every problem of the job */
export function admitJob(reader: StateReader, given: Job, settings: JobSettings): Omit<ExaminedJob, 'problems'> {
  const { job, problems, warnings } = checkJob(reader, given, settings);
  if (problems.length > 0) throw regionError('JOB_INVALID', problemText(problems));
  const change = changeProblemOf(reader, job);
  if (change !== undefined) throw regionError('JOB_INVALID', change);
  return { job, warnings };
}

/** Admits a job that a caller has sent, as opposed to one that is scaled or reverted. @throws JOB_INVALID */
export function admitSubmittedJob(
  reader: StateReader,
  given: Job,
  settings: JobSettings,
): Omit<ExaminedJob, 'problems'> {
  const admitted = admitJob(reader, given, settings);
  const problem = dispatchedProblem(reader, admitted.job);
  if (problem !== undefined) throw regionError('JOB_INVALID', problem);
  return admitted;
}

/** A dispatched job is a copy of its parent. It is only submitted to start it again after it was stopped. */
function dispatchedProblem(reader: StateReader, job: Job): string | undefined {
  const existing = readJob(reader, job);
  if (existing?.dispatched !== true) return undefined;
  const isStart = existing.stop && existing.payload === job.payload && isUnchanged({ ...existing, stop: false }, job);
  return isStart
    ? undefined
    : `cannot update dispatched job ${goQuote(job.id)}: update and dispatch its parent ${goQuote(existing.parentId)}`;
}

function changeProblemOf(reader: StateReader, job: Job): string | undefined {
  const existing = readJob(reader, job);
  if (existing !== undefined) return changeProblem(job, existing);
  return job.dispatched ? "job can't be submitted with 'Dispatched' set" : undefined;
}

/** Whether a job is the same as the existing one. */
export const isUnchanged = (existing: Job, job: Job): boolean =>
  existing.stop === job.stop &&
  (sameSpecification(existing, job) || sameSpecification(normalizeStoredJob(existing), job));

/** Normalizes a job that an earlier version of Steppe may have stored. */
export const normalizeStoredJob = (job: Job): Job => canonicalJob(job, job);

const regionProblems = ({ id, region }: Job, settings: JobSettings): readonly string[] =>
  region === settings.region
    ? []
    : [`job ${goQuote(id)} is for region ${goQuote(region)}, but this server is in ${goQuote(settings.region)}`];

/** Consul is the default service provider, so a job gets a warning, not an error, if no node has Consul. */
function consulWarnings(reader: StateReader, { taskGroups }: Job): readonly string[] {
  const services = taskGroups
    .flatMap((group) => [...group.services, ...group.tasks.flatMap((task) => task.services)])
    .filter(({ provider }) => provider === 'consul');
  if (services.length === 0) return [];
  const [withConsul] = reader.find(NODES, 'consul', 'true');
  if (withConsul !== undefined) return [];
  const ignored = ONLY_IN_CONSUL.filter(([, isIn]) => services.some(isIn)).map(([key]) => key);
  return [
    'no Consul is configured: services of this job are registered with Steppe itself',
    ...(ignored.length === 0 ? [] : [`without Consul, these settings of services are ignored: ${ignored.join(', ')}`]),
  ];
}

/** Nomad accepts a task that has no identity for Vault, which then fails on its node. */
const vaultWarnings = ({ taskGroups }: Job): readonly string[] =>
  taskGroups
    .flatMap(({ tasks }) => tasks)
    .filter(lacksVaultIdentity)
    .map(
      ({ name }) =>
        `task ${goQuote(name)} cannot log in to Vault and will fail: give it an identity named ${DEFAULT_VAULT_IDENTITY}, or set vault.default_identity on the servers`,
    );
