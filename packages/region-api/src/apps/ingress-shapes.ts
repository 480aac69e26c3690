import type { Node } from '@steppe/domain';
import {
  INGRESS_JOB,
  isHealthyService,
  serviceHealth,
  withoutSpared,
  type StoredService,
} from '@steppe/domain/internal';
import {
  DomainOwners,
  findJob,
  findUncertified,
  selectWithinQuota,
  readClaims,
  readIngressPolicy,
  readNamespacePolicy,
  readUsageLimit,
  type KeptRoutes,
  type RoutedInstance,
} from '@steppe/region/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS, APPS, jobKey, NODES, SERVICE_INSTANCES, serviceKey } from '@steppe/state/internal';
import { JsonSnapshot } from '@steppe/values';
import { groupBy } from '@steppe/values/internal';
import { NamespaceCache } from './namespace-cache.js';
import { findIngressNode, outerAddressOf, routedAddress } from './outer-routes.js';
import { encodeOwnPorts } from './own-ports.js';

type IsVisible = (namespace: string) => boolean;

const MAX_LEFT_OUT = 100;

/** Encodes the replies about the ingress from the newest state. */
export class IngressShapes {
  readonly #state: StateStore;
  readonly #domains: NamespaceCache<ReturnType<typeof encodeDomains>>;
  readonly #routes: NamespaceCache<ReturnType<typeof encodeNamespace>>;

  constructor(state: StateStore) {
    this.#state = state;
    this.#domains = new NamespaceCache(state, 'apps', (name) => encodeDomains(state.snapshot(), name));
    this.#routes = new NamespaceCache(state, 'instances', (name) => encodeNamespace(state.snapshot(), name));
  }

  /** What the owners of apps may know about the ingress. */
  encodeIngress(isVisible: IsVisible): object {
    const reader = this.#state.snapshot();
    const job = findJob(reader, INGRESS_JOB);
    const Namespaces = job?.stop === false ? readIngressPolicy(reader).namespaces.filter(isVisible) : [];
    const key = serviceKey({ namespace: INGRESS_JOB.namespace, serviceName: INGRESS_JOB.id });
    const instances = Namespaces.length === 0 ? [] : [...reader.find(SERVICE_INSTANCES, 'service', key)];
    const HasController = job?.taskGroups[0]?.tasks.some(({ name }) => name === 'controller') === true;
    const Domains = [...namespacesWithApps(reader)]
      .filter(isVisible)
      .flatMap((name) => this.#domains.get(name).domains);
    const serving = instances.find((each) => !each.isDeleted && isHealthyService(healthOf(reader, each)));
    const Enabled = Namespaces.length > 0 && readIngressPolicy(reader).requestLog === true;
    const countsRequests = Namespaces.length > 0 && readIngressPolicy(reader).controller?.countsRequests === true;
    const names = Domains.map(({ Name }) => Name);
    const Uncertified = HasController ? findUncertified(reader, names) : undefined;
    return {
      Address: serving?.address ?? '',
      Counters: { AllocID: (countsRequests && serving?.allocId) || '', Enabled: countsRequests },
      Domains,
      HasController,
      Namespaces,
      RequestLog: { AllocID: (Enabled && serving?.allocId) || '', Enabled },
      Shares: Namespaces.map((name) => this.#routes.get(name).quota),
      ...(Uncertified !== undefined && { Uncertified }),
    };
  }

  /** All that the ingress routes. */
  encodeRoutes(isVisible: IsVisible, seesNodes: boolean): object {
    const reader = this.#state.snapshot();
    const policy = readIngressPolicy(reader);
    const namespaces = new Set(policy.namespaces.filter(isVisible));
    const addresses = (seesNodes ? [...reader.range(NODES)] : []).flatMap((node) =>
      (node.resources.interfaces ?? [])
        .flatMap((each) => each.addresses.map(({ address }) => address))
        .concat(outerAddressOf(node) ?? []),
    );
    return {
      Apps: inKeyOrder([...namespaces]).flatMap((name) => this.#routes.get(name).apps),
      Grants: policy.grants
        .filter(({ namespace }) => namespaces.has(namespace))
        .map(({ domain, namespace }) => ({ Domain: domain, Namespace: namespace })),
      Namespaces: Array.from(namespaces, (Name) => {
        const { domains, orders, routes, trust } = readNamespacePolicy(reader, Name);
        return { Domains: domains, Name, Orders: orders, Routes: routes, Trust: trust };
      }),
      NodeAddresses: [...new Set(addresses)],
      Services: [...namespaces].flatMap((name) => this.#routes.get(name).services),
    };
  }
}

function* namespacesWithApps(reader: StateReader): Generator<string> {
  // The keys of a namespace continue with a slash, which the digit 0 follows.
  for (let [app] = reader.range(APPS); app !== undefined; [app] = reader.range(APPS, { from: `${app.namespace}0` }))
    yield app.namespace;
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

const inKeyOrder = (namespaces: readonly string[]): readonly string[] =>
  namespaces.toSorted((a, b) => compare(`${a}/`, `${b}/`));

const healthOf = (reader: StateReader, row: StoredService): string => serviceHealth(row, reader.get(NODES, row.nodeId));

function encodeDomains(reader: StateReader, Namespace: string) {
  const owners = new DomainOwners(reader);
  const { namespaces } = owners.policy;
  // No quota has limited the domains of a namespace that is not served.
  const limit = namespaces.includes(Namespace) ? Infinity : readUsageLimit(reader, Namespace).domains;
  const domains = readClaims(reader, Namespace)
    .flatMap(({ job, domains: names }) => Array.from(names, (Name) => ({ job, Name })))
    .slice(0, limit)
    .map(({ job, Name }) => ({ App: job.id, Name, Namespace, Taken: owners.isTaken(Name, job) }));
  // In a namespace that is not served, any app of those that are can take a domain.
  const rivals = namespaces.includes(Namespace) || domains.length === 0 ? owners.consulted : new Set(namespaces);
  return { domains, rivals, nodeIds: new Set<string>() };
}

function encodeNamespace(reader: StateReader, Namespace: string) {
  const owners = new DomainOwners(reader);
  const limit = readUsageLimit(reader, Namespace);
  const ingress = findIngressNode(reader);
  const kept = selectWithinQuota(reader, Namespace, limit);
  const jobs = kept.jobs.toSorted((a, b) => compare(a.demand.id, b.demand.id));
  const apps = jobs.flatMap(({ demand: { id, claim }, domains, instances }) =>
    claim === undefined || domains === undefined
      ? []
      : {
          CreateIndex: reader.get(APPS, jobKey(claim.job))?.createIndex ?? 0,
          Domains: [...claim.domains].filter((domain) => domains.has(domain) && !owners.isTaken(domain, claim.job)),
          Instances: encodeInstances(
            reader,
            [...instances].filter(({ isApp }) => isApp),
            ingress,
          ),
          Name: id,
          Namespace,
        },
  );
  const byService = groupByService(jobs.flatMap(({ instances }) => [...instances].filter(({ isApp }) => !isApp)));
  const services = [
    ...byService.map(([Name, instances]) => ({
      Instances: encodeInstances(reader, instances, ingress),
      Name,
      Namespace,
    })),
    ...kept.standIns.map(({ serviceName: Name, tags: Tags }) => ({
      Instances: [
        {
          Address: '',
          Canary: false,
          Health: 'critical',
          JobVersion: 0,
          OwnPorts: [],
          OwnsAddress: false,
          Port: 0,
          Tags,
        },
      ],
      Name,
      Namespace,
    })),
  ];
  return {
    apps: apps.map((each) => new JsonSnapshot(each)),
    services: services.map((each) => new JsonSnapshot(each)),
    quota: { LeftOut: encodeLeftOut(kept), Limit: encodeUsage(limit), Namespace, Use: encodeUsage(kept.usage) },
    rivals: owners.consulted,
    nodeIds: new Set([
      ingress?.id ?? '',
      ...jobs.flatMap(({ demand }) => demand.instances.map(({ row }) => row.nodeId)),
    ]),
  };
}

function groupByService(
  instances: readonly RoutedInstance[],
): readonly (readonly [string, readonly RoutedInstance[]])[] {
  const groups = groupBy(instances, ({ row }) => row.serviceName);
  return [...groups].toSorted(([a], [b]) => compare(a, b));
}

function encodeInstances(
  reader: StateReader,
  instances: readonly RoutedInstance[],
  ingress: Node | undefined,
): readonly object[] {
  const isCanary = (row: StoredService): boolean =>
    reader.get(ALLOCATIONS, row.allocId)?.deploymentStatus?.canary === true;
  // A canary must not get the traffic of a slow instance before it is promoted.
  const healthy = instances
    .map(({ row }) => row)
    .filter((row) => isHealthyService(healthOf(reader, row)) && !isCanary(row));
  const spared = new Set(healthy);
  for (const row of withoutSpared(healthy)) spared.delete(row);
  return instances
    .toSorted((a, b) => compare(a.row.id, b.row.id))
    .map(({ row, tags }) => ({
      Address: routedAddress(row, reader.get(NODES, row.nodeId), ingress),
      Canary: isCanary(row),
      Health: spared.has(row) ? 'critical' : healthOf(reader, row),
      JobVersion: reader.get(ALLOCATIONS, row.allocId)?.jobVersion ?? 0,
      ...encodeOwnPorts(reader, row),
      Port: row.port,
      Tags: tags,
    }));
}

const encodeUsage = ({ bytes, domains, routes }: KeptRoutes['usage']): object => ({
  Bytes: bytes,
  Domains: domains,
  Routes: routes,
});

function encodeLeftOut({ jobs }: KeptRoutes): readonly object[] {
  const services = jobs.flatMap(({ demand: { id, claim, instances: all }, domains, instances }) => {
    const counts = new Map(
      groupByService(all.filter((each) => !instances.has(each))).map(([name, rows]) => [name, rows.length]),
    );
    const missing = (claim?.domains.size ?? 0) - (domains?.size ?? 0);
    if (missing > 0 && !counts.has(id)) counts.set(id, 0);
    return Array.from(counts, ([Name, Instances]) => ({
      Domains: Name === id ? missing : 0,
      Instances,
      Job: id,
      Name,
    }));
  });
  return services.slice(0, MAX_LEFT_OUT);
}
