// What the submitter of a job learns about the share of its namespace.
import type { Job } from '@steppe/domain';
import { isRoutedJob } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import {
  combineUsage,
  describeExcess,
  isWithin,
  usageLimitOf,
  NO_USAGE,
  sumUsage,
  namespacePolicyOf,
  type QuotaUsage,
} from '#ingress';
import { findJob, readIngressPolicy } from './domain-owners.js';
import { declaredBy, readDemands, usageOf } from './route-demands.js';

/** `undefined` unless the job concerns the ingress. */
function readLimit(reader: StateReader, job: Job): QuotaUsage | undefined {
  const { namespaces, terms } = readIngressPolicy(reader);
  const isServed = namespaces.includes(job.namespace) && isRoutedJob(job);
  return isServed ? usageLimitOf(namespacePolicyOf(terms, job.namespace)) : undefined;
}

/** Why a job is too large for the ingress. Only a share of which it takes more than before can refuse it. */
export function quotaRefusal(reader: StateReader, job: Job): string | undefined {
  const limit = readLimit(reader, job);
  if (limit === undefined) return undefined;
  const existing = findJob(reader, job);
  const after = declaredBy(job).full;
  const stored = existing === undefined ? NO_USAGE : declaredBy(existing).full;
  if (isWithin(after, stored)) return undefined;
  const demands = readDemands(reader, job.namespace);
  // A revert to a version that still runs adds nothing.
  const before = combineUsage(stored, demands.find(({ id }) => id === job.id)?.full ?? NO_USAGE, Math.max);
  const total = sumUsage([after, ...demands.filter(({ id }) => id !== job.id).map(usageOf)]);
  const growth = combineUsage(after, before, (now, then) => now - then);
  const grown = combineUsage(total, growth, (use, added) => (added > 0 ? use : 0));
  const excess = describeExcess(job.namespace, 'would need', grown, limit);
  return excess && `The ingress has no room for this job: the ${excess}.`;
}

export function quotaWarnings(reader: StateReader, job: Job): readonly string[] {
  const limit = readLimit(reader, job);
  if (limit === undefined) return [];
  const others = readDemands(reader, job.namespace).map((demand) =>
    demand.id === job.id ? combineUsage(demand.actual, declaredBy(job).full, Math.max) : usageOf(demand),
  );
  const excess = describeExcess(job.namespace, 'needs', sumUsage(others), limit);
  return excess === undefined ? [] : [`the ingress leaves out what exceeds a share: the ${excess}`];
}
