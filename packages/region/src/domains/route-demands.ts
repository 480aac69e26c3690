// What the jobs of a namespace ask of the ingress: by their specifications, and by the instances that they have.
import type { Allocation, Job, TaskGroup } from '@steppe/domain';
import { isLaunchedOnly, isTraefikTag, servicesOfGroup, type StoredService } from '@steppe/domain/internal';
import { isAppService } from '@steppe/domain/apps/internal';
import { JOB_VERSIONS, JOBS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey, jobVersionKey, SERVICE_INSTANCES } from '@steppe/state/internal';
import {
  appItem,
  combineUsage,
  domainItem,
  instanceItem,
  NO_USAGE,
  routedAppTags,
  UsageCounter,
  type QuotaUsage,
  type QuotaItem,
} from '#ingress';
import { domainsOf, findJob, findServing, readClaim, type Claim } from './domain-owners.js';

export interface RoutedInstance {
  readonly row: StoredService;
  /** Whether it belongs to the service of an app. */
  readonly isApp: boolean;
  /** As the table has them. */
  readonly tags: readonly string[];
  readonly part: QuotaItem;
}

interface Declared {
  /** With one instance of each service. */
  readonly least: QuotaUsage;
  readonly full: QuotaUsage;
}

export interface Demand extends Declared {
  readonly id: string;
  readonly createIndex: number;
  /** Set for an app that the table lists. */
  readonly claim: Claim | undefined;
  readonly instances: readonly RoutedInstance[];
  /** What it takes now. */
  readonly actual: QuotaUsage;
}

/** The oldest job comes first. */
export function readDemands(reader: StateReader, namespace: string): readonly Demand[] {
  const ids = new Set<string>();
  for (const { id } of reader.find(JOB_VERSIONS, 'routed', namespace)) ids.add(id);
  // Interpolation can make a tag for Traefik.
  for (const { jobId } of reader.find(SERVICE_INSTANCES, 'routed', namespace)) ids.add(jobId);
  return Array.from(ids, (id) => readDemand(reader, namespace, id)).toSorted((a, b) => a.createIndex - b.createIndex);
}

/** What counts against the share: the larger of what a job takes and what it will take. */
export const usageOf = ({ full, actual }: Demand): QuotaUsage => combineUsage(full, actual, Math.max);

/** By the row of the job, with the rows from which each was made. */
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
  const declared = [...versions].flatMap((each) => (each === undefined ? [] : declaredBy(each)));
  const listed = isListed ? [appItem(id), ...Array.from(claim.domains, domainItem)] : [];
  const demand = {
    id,
    createIndex: row?.createIndex ?? Number.MAX_SAFE_INTEGER,
    claim: isListed ? claim : undefined,
    instances,
    least: largest(declared.map(({ least }) => least)),
    full: largest(declared.map(({ full }) => full)),
    actual: new UsageCounter([...listed, ...instances.map(({ part }) => part)]).use,
  };
  if (row !== undefined) demands.set(row, { inputs, demand });
  return demand;
}

const largest = (all: readonly QuotaUsage[]): QuotaUsage =>
  all.reduce((a, b) => combineUsage(a, b, Math.max), NO_USAGE);

const appTagsOf = (app: Job | undefined): readonly string[] | undefined =>
  app?.taskGroups.flatMap(({ services }) => services).find(({ name }) => name === app.id)?.tags;

const routedInstances = new WeakMap<StoredService, RoutedInstance>();

function routedInstance(
  row: StoredService,
  isApp: boolean,
  allocation: Allocation | undefined,
  version: Job | undefined,
): RoutedInstance {
  const known = routedInstances.get(row);
  if (known?.isApp === isApp) return known;
  // The canary of an app has only this tag, also for a moment after its promotion.
  const given = isApp && row.tags.join() === 'canary' ? (appTagsOf(version) ?? []) : row.tags;
  const tags = isApp ? routedAppTags(given) : given;
  const group = version?.taskGroups.find(({ name }) => name === allocation?.taskGroup);
  const ports = group === undefined ? 0 : countPorts(group);
  const instance = {
    row,
    isApp,
    tags,
    part: instanceItem({ name: row.serviceName, address: row.address, tags, ports, isApp }),
  };
  routedInstances.set(row, instance);
  return instance;
}

const countPorts = ({ networks, tasks }: TaskGroup): number =>
  [...networks, ...tasks.flatMap(({ resources }) => resources?.networks ?? [])].reduce(
    (sum, { dynamicPorts, reservedPorts }) => sum + dynamicPorts.length + reservedPorts.length,
    0,
  );

const declarations = new WeakMap<Job, Declared>();

/** What a version takes once it runs, as far as that is known before its tags are interpolated. */
export function declaredBy(job: Job): Declared {
  const known = declarations.get(job);
  if (known !== undefined) return known;
  const isApp = isAppService(job);
  const domains = isApp ? domainsOf(job) : [];
  const isListed = isApp && (domains.length > 0 || appTagsOf(job) !== undefined);
  const listed = isListed ? [appItem(job.id), ...domains.map(domainItem)] : [];
  const groups = job.stop || isLaunchedOnly(job) ? [] : job.taskGroups.filter(({ count }) => count !== 0);
  const tally = (countOf: (group: TaskGroup) => number, isCanary: boolean): QuotaUsage => {
    const parts = groups.flatMap((group) =>
      servicesOfGroup(group).flatMap(({ name, address, tags, canaryTags }) => {
        const isOwn = isListed && name === job.id;
        const given = isCanary && canaryTags.length > 0 ? canaryTags : tags;
        if (countOf(group) === 0 || (!isOwn && !given.some(isTraefikTag))) return [];
        const part = instanceItem({ name, address, tags: given, ports: countPorts(group), isApp: isOwn });
        return { ...part, bytes: part.bytes * countOf(group) };
      }),
    );
    return new UsageCounter([...listed, ...parts]).use;
  };
  const declared = {
    least: tally(() => 1, false),
    full: largest([tally(({ count }) => count ?? 1, false), tally(({ update }) => update?.canary ?? 0, true)]),
  };
  declarations.set(job, declared);
  return declared;
}
