import type { Job, StoredService } from '@steppe/domain';
import { INGRESS_JOB, isHealthyService, serviceHealth, termsOf } from '@steppe/domain/internal';
import { findJob, readClaims, readIngressPolicy, readOwners } from '@steppe/region/internal';
import {
  ALLOCATIONS,
  JOB_VERSIONS,
  jobKey,
  jobVersionKey,
  NODES,
  SERVICE_INSTANCES,
  serviceKey,
  SERVICES,
  type StateReader,
} from '@steppe/state';
import { encodeOwnPorts } from './own-ports.js';

type IsVisible = (namespace: string) => boolean;

const instancesOf = (reader: StateReader, namespace: string, serviceName: string): readonly StoredService[] =>
  [...reader.find(SERVICE_INSTANCES, 'service', serviceKey({ namespace, serviceName }))].filter(
    ({ isDeleted }) => !isDeleted,
  );

const healthOf = (reader: StateReader, row: StoredService): string => serviceHealth(row, reader.get(NODES, row.nodeId));

/** What the owners of apps may know about the ingress. */
export function encodeIngress(reader: StateReader, isVisible: IsVisible): object {
  const job = findJob(reader, INGRESS_JOB);
  const Namespaces = job?.stop === false ? readIngressPolicy(reader).namespaces.filter(isVisible) : [];
  const instances = Namespaces.length === 0 ? [] : instancesOf(reader, INGRESS_JOB.namespace, INGRESS_JOB.id);
  return {
    Address: instances.find((each) => isHealthyService(healthOf(reader, each)))?.address ?? '',
    Domains: encodeDomains(reader, isVisible),
    HasController: job?.taskGroups[0]?.tasks.some(({ name }) => name === 'controller') === true,
    Namespaces,
  };
}

function encodeDomains(reader: StateReader, isVisible: IsVisible): readonly object[] {
  const owners = readOwners(reader);
  return readClaims(reader, isVisible).flatMap(({ job, domains }) =>
    domains.map((Name) => ({
      App: job.id,
      Name,
      Namespace: job.namespace,
      Taken: jobKey(owners.get(Name) ?? job) !== jobKey(job),
    })),
  );
}

/** All that the ingress routes. */
export function encodeRoutes(reader: StateReader, isVisible: IsVisible, seesNodes: boolean): object {
  const policy = readIngressPolicy(reader);
  const namespaces = new Set(policy.namespaces.filter(isVisible));
  const owners = readOwners(reader);
  const claims = readClaims(reader, (namespace) => namespaces.has(namespace));
  const apps = new Set(claims.map(({ job }) => jobKey(job)));
  const isTagged = ({ namespace, jobId: id, serviceName, tags }: StoredService): boolean =>
    tags.some((tag) => tag.startsWith('traefik.')) && !(serviceName === id && apps.has(jobKey({ namespace, id })));
  const addresses = (seesNodes ? [...reader.range(NODES)] : [])
    .flatMap(({ resources }) => resources.interfaces ?? [])
    .flatMap((each) => each.addresses.map(({ address }) => address));
  return {
    Apps: claims
      .filter(({ job, domains }) => domains.length > 0 || declaredTags(job) !== undefined)
      .map(({ job, domains }) => ({
        Domains: domains.filter((domain) => jobKey(owners.get(domain) ?? job) === jobKey(job)),
        Instances: instancesOf(reader, job.namespace, job.id)
          .filter(({ jobId }) => jobId === job.id)
          .map((row) => encodeInstance(reader, row, job)),
        Name: job.id,
        Namespace: job.namespace,
      })),
    Grants: policy.grants
      .filter(({ namespace }) => namespaces.has(namespace))
      .map(({ domain, namespace }) => ({ Domain: domain, Namespace: namespace })),
    Namespaces: Array.from(namespaces, (Name) => {
      const { domains, orders, routes, trust } = termsOf(policy.terms, Name);
      return { Domains: domains, Name, Orders: orders, Routes: routes, Trust: trust };
    }),
    NodeAddresses: [...new Set(addresses)],
    Services: [...namespaces]
      .flatMap((namespace) => [...reader.range(SERVICES, { prefix: `${namespace}/` })])
      .map(({ namespace, serviceName }) => ({
        Instances: instancesOf(reader, namespace, serviceName)
          .filter(isTagged)
          .map((row) => encodeInstance(reader, row)),
        Name: serviceName,
        Namespace: namespace,
      }))
      .filter(({ Instances }) => Instances.length > 0),
  };
}

const declaredTags = (app: Job): readonly string[] | undefined =>
  app.taskGroups.flatMap(({ services }) => services).find(({ name }) => name === app.id)?.tags;

function encodeInstance(reader: StateReader, row: StoredService, app?: Job): object {
  const { jobVersion = 0, deploymentStatus } = reader.get(ALLOCATIONS, row.allocId) ?? {};
  // The canary of an app has only this tag, also for a moment after its promotion.
  const isHidden = app !== undefined && row.tags.join() === 'canary';
  return {
    Address: row.address,
    Canary: deploymentStatus?.canary === true,
    Health: healthOf(reader, row),
    JobVersion: jobVersion,
    ...encodeOwnPorts(reader, row),
    Port: row.port,
    Tags: isHidden ? (declaredTags(reader.get(JOB_VERSIONS, jobVersionKey(app, jobVersion)) ?? app) ?? []) : row.tags,
  };
}
