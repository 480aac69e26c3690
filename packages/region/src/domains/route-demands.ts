// What the jobs of a namespace demand of the ingress, by their specifications and by the instances that they have.
import type { Allocation, Job } from '@steppe/domain';
import { isTraefikTag, type StoredService } from '@steppe/domain/internal';
import { JOB_VERSIONS, JOBS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey, jobVersionKey, SERVICE_INSTANCES } from '@steppe/state/internal';
import {
  appItem,
  domainItem,
  instanceItem,
  routedAppTags,
  UsageCounter,
  type QuotaItem,
  type QuotaUsage,
} from '#ingress';
import { findServing, readClaim, type Claim } from './app-claims.js';
import { appTagsOf, countPorts, declaredUsageOf, largestUsage, type DeclaredUsage } from './declared-usage.js';
import { findJob } from './find-job.js';

export interface RoutedInstance {
  readonly row: StoredService;
  /** Whether it belongs to the service of an app. */
  readonly isApp: boolean;
  /** The tags that the route table has for it. */
  readonly tags: readonly string[];
  readonly item: QuotaItem;
}

/** What one job demands of the ingress. */
export interface Demand extends DeclaredUsage {
  readonly id: string;
  readonly createIndex: number;
  /** The job's claim, if the route table lists it as an app. */
  readonly claim: Claim | undefined;
  readonly instances: readonly RoutedInstance[];
  /** What its instances and domains use now. */
  readonly actual: QuotaUsage;
}

/** The demands of the routed jobs of a namespace, the oldest job first. */
export function readDemands(reader: StateReader, namespace: string): readonly Demand[] {
  const ids = new Set<string>();
  for (const { id } of reader.find(JOB_VERSIONS, 'routed', namespace)) ids.add(id);
  // Instances count too, because interpolation can create a tag for Traefik that the job does not show.
  for (const { jobId } of reader.find(SERVICE_INSTANCES, 'routed', namespace)) ids.add(jobId);
  return Array.from(ids, (id) => readDemand(reader, namespace, id)).toSorted((a, b) => a.createIndex - b.createIndex);
}

/** What a job counts against the quota: the larger of what it uses now and what it declares. */
export const usageOf = ({ full, actual }: Demand): QuotaUsage => largestUsage([full, actual]);

/** Caches each demand by the row of its job, together with the rows from which it was computed. */
const demands = new WeakMap<object, { readonly inputs: readonly unknown[]; readonly demand: Demand }>();

function readDemand(reader: StateReader, namespace: string, id: string): Demand {
  const key = { namespace, id };
  const [row, job, claim] = [reader.get(JOBS, jobKey(key)), findJob(reader, key), readClaim(reader, key)];
  const rows = [...reader.find(SERVICE_INSTANCES, 'job', jobKey(key))].filter(({ isDeleted }) => !isDeleted);
  const inputs = [job, claim, ...rows];
  const known = row && demands.get(row);
  if (known?.inputs.length === inputs.length && inputs.every((each, at) => each === known.inputs[at]))
    return known.demand;
  const isListed = claim !== undefined && (claim.domains.size > 0 || appTagsOf(claim.job) !== undefined);
  const versionOf = ({ allocId }: StoredService): Job | undefined =>
    reader.get(JOB_VERSIONS, jobVersionKey(key, reader.get(ALLOCATIONS, allocId)?.jobVersion ?? 0)) ?? job;
  const instances = rows.flatMap((each) => {
    const isApp = claim !== undefined && each.serviceName === id;
    return (isApp ? isListed : each.tags.some(isTraefikTag))
      ? [routedInstance(each, isApp, reader.get(ALLOCATIONS, each.allocId), versionOf(each))]
      : [];
  });
  // During an update, a job keeps the room of the versions that still run.
  const versions = new Set([
    job !== undefined && (claim !== undefined || row?.status !== 'dead') ? job : undefined,
    claim && findServing(reader, claim.job),
    ...instances.map((each) => versionOf(each.row)),
  ]);
  const declared = [...versions].flatMap((each) => (each === undefined ? [] : declaredUsageOf(each)));
  const listed = isListed ? [appItem(id), ...Array.from(claim.domains, domainItem)] : [];
  const demand = {
    id,
    createIndex: row?.createIndex ?? Number.MAX_SAFE_INTEGER,
    claim: isListed ? claim : undefined,
    instances,
    minimal: largestUsage(declared.map(({ minimal }) => minimal)),
    full: largestUsage(declared.map(({ full }) => full)),
    actual: new UsageCounter([...listed, ...instances.map(({ item }) => item)]).usage,
  };
  if (row !== undefined) demands.set(row, { inputs, demand });
  return demand;
}

const routedInstances = new WeakMap<StoredService, RoutedInstance>();

function routedInstance(
  row: StoredService,
  isApp: boolean,
  allocation: Allocation | undefined,
  version: Job | undefined,
): RoutedInstance {
  const known = routedInstances.get(row);
  if (known?.isApp === isApp) return known;
  // The canary of an app has only the tag `canary`, until a moment after its promotion. It gets the tags of its
  // version.
  const given = isApp && row.tags.join() === 'canary' ? (appTagsOf(version) ?? []) : row.tags;
  const tags = isApp ? routedAppTags(given) : given;
  const group = version?.taskGroups.find(({ name }) => name === allocation?.taskGroup);
  const ports = group === undefined ? 0 : countPorts(group);
  const instance = {
    row,
    isApp,
    tags,
    item: instanceItem({ name: row.serviceName, address: row.address, tags, ports, isApp }),
  };
  routedInstances.set(row, instance);
  return instance;
}
