// What the submitter of a job learns about the domains of others. The ingress enforces the same for running jobs.
import type { Job } from '@steppe/domain';
import { hostsInTags } from '@steppe/domain/internal';
import { SERVICE_INSTANCES, serviceKey, SERVICES, type StateReader } from '@steppe/state';
import { isAppService } from '../apps/app-jobs.js';
import { regionError } from '../errors.js';
import { domainsOf, isGranted, readClaim, readClaims, readIngressPolicy, readOwners, tagsOf } from './domain-owners.js';

const MAX_DOMAINS = 1_000;
const MAX_WARNINGS = 10;

/** @throws APP_CONFLICT */
export function requireDomains(reader: StateReader, job: Job): void {
  const refusal = domainRefusal(reader, job);
  if (refusal !== undefined) throw regionError('APP_CONFLICT', refusal);
}

/** Why an app cannot have a domain that it adds. It names no app of another namespace, which the submitter may not see. */
function domainRefusal(reader: StateReader, job: Job): string | undefined {
  const wanted = isAppService(job) ? domainsOf(job) : [];
  if (wanted.length === 0) return undefined;
  const policy = readIngressPolicy(reader);
  const held = new Set(readClaim(reader, job)?.domains);
  const added = wanted.filter((domain) => !held.has(domain) && !isGranted(policy, domain, job));
  if (added.length === 0) return undefined;
  if (wanted.length > MAX_DOMAINS) return `An app can have at most ${MAX_DOMAINS} domains.`;
  const holders = new Map<string, string>();
  for (const namespace of policy.namespaces.filter((each) => each !== job.namespace))
    for (const host of readTaggedHosts(reader, namespace)) holders.set(host, 'a job of another namespace');
  for (const other of readClaims(reader, (each) => each === job.namespace || policy.namespaces.includes(each))) {
    const name = other.job.namespace === job.namespace ? `the app "${other.job.id}"` : 'an app of another namespace';
    for (const domain of other.domains) holders.set(domain, name);
  }
  const taken = added.find((domain) => holders.has(domain));
  return (
    taken &&
    `The domain ${taken} belongs to ${holders.get(taken)}. Remove it there first, or have an operator run \`steppe ingress allow -namespace=${job.namespace} -app=${job.id} ${taken}\`.`
  );
}

const readTaggedHosts = (reader: StateReader, namespace: string): readonly string[] =>
  [...reader.range(SERVICES, { prefix: `${namespace}/` })]
    .flatMap((service) => [...reader.find(SERVICE_INSTANCES, 'service', serviceKey(service))])
    .flatMap(({ tags }) => hostsInTags(tags));

/** Names the rules in a job's tags that the ingress ignores. They are no error, because another proxy may read them. */
export function domainWarnings(reader: StateReader, job: Job): readonly string[] {
  const { namespace } = job;
  const hosts = hostsInTags(tagsOf(job));
  if (hosts.length === 0) return [];
  const { namespaces, grants } = readIngressPolicy(reader);
  if (!namespaces.includes(namespace)) return [];
  const owners = readOwners(reader);
  return hosts
    .filter((host) => (owners.get(host)?.namespace ?? namespace) !== namespace)
    .filter((host) => !grants.some((grant) => grant.domain === host && grant.namespace === namespace))
    .slice(0, MAX_WARNINGS)
    .map(
      (host) =>
        `the domain ${host} belongs to an app of another namespace; this job may serve it once an operator has run \`steppe ingress allow -namespace=${namespace} ${host}\``,
    );
}
