// Refuses a job, or warns its submitter, if its namespace would exceed its quota of the ingress.
import type { Job } from '@steppe/domain';
import { isRoutedJob } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import {
  combineUsage,
  describeExcess,
  isWithin,
  namespacePolicyOf,
  NO_USAGE,
  sumUsage,
  usageLimitOf,
  type QuotaUsage,
} from '#ingress';
import { declaredUsageOf } from './declared-usage.js';
import { findJob } from './find-job.js';
import { readIngressPolicy } from './ingress-policy.js';
import { readDemands, usageOf } from './route-demands.js';

/** The limit of a job's namespace; `undefined` if the ingress does not route the job. */
function readLimit(reader: StateReader, job: Job): QuotaUsage | undefined {
  const { namespaces, terms } = readIngressPolicy(reader);
  const isServed = namespaces.includes(job.namespace) && isRoutedJob(job);
  return isServed ? usageLimitOf(namespacePolicyOf(terms, job.namespace)) : undefined;
}

/**
 * Why the ingress has no room for a job. Only an amount of which the job uses more than before can refuse it, so a
 * namespace that is over its quota can still update and shrink its jobs.
 */
export function quotaRefusal(reader: StateReader, job: Job): string | undefined {
  const limit = readLimit(reader, job);
  if (limit === undefined) return undefined;
  const existing = findJob(reader, job);
  const after = declaredUsageOf(job).full;
  const stored = existing === undefined ? NO_USAGE : declaredUsageOf(existing).full;
  if (isWithin(after, stored)) return undefined;
  const demands = readDemands(reader, job.namespace);
  // A revert to a version that still runs adds nothing.
  const before = combineUsage(stored, demands.find(({ id }) => id === job.id)?.full ?? NO_USAGE, Math.max);
  const total = sumUsage([after, ...demands.filter(({ id }) => id !== job.id).map(usageOf)]);
  const growth = combineUsage(after, before, (now, then) => now - then);
  const grown = combineUsage(total, growth, (usage, added) => (added > 0 ? usage : 0));
  const excess = describeExcess(job.namespace, 'would need', grown, limit);
  return excess && `The ingress has no room for this job: the ${excess}.`;
}

/** Warns if the namespace exceeds its quota, whether or not this job is the cause. */
export function quotaWarnings(reader: StateReader, job: Job): readonly string[] {
  const limit = readLimit(reader, job);
  if (limit === undefined) return [];
  const usages = readDemands(reader, job.namespace).map((demand) =>
    demand.id === job.id ? combineUsage(demand.actual, declaredUsageOf(job).full, Math.max) : usageOf(demand),
  );
  const excess = describeExcess(job.namespace, 'needs', sumUsage(usages), limit);
  return excess === undefined ? [] : [`the ingress leaves out what exceeds a share: the ${excess}`];
}
