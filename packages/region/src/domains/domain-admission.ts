// Refuses a job, or warns its submitter, if it names the domains of others or exceeds its namespace's quota. The
// ingress enforces the same rules for jobs that run already.
import type { Job } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { hostsInTags, tagsOfJob } from '@steppe/domain/internal';
import { shellQuote } from '@steppe/runtime/internal';
import type { StateReader } from '@steppe/state';
import { SERVICE_INSTANCES } from '@steppe/state/internal';
import { regionError } from '../errors.js';
import { domainsOf, readClaim } from './app-claims.js';
import { DomainOwners } from './domain-owners.js';
import { isGranted } from './ingress-policy.js';
import { quotaRefusal, quotaWarnings } from './quota-admission.js';

const MAX_DOMAINS = 1_000;
const MAX_WARNINGS = 10;

/**
 * Checks that the ingress can serve what a job adds.
 * @throws APP_CONFLICT if a domain is taken, or if the namespace's quota has no room
 */
export function requireDomains(reader: StateReader, job: Job): void {
  const refusal = domainRefusal(reader, job) ?? quotaRefusal(reader, job);
  if (refusal !== undefined) throw regionError('APP_CONFLICT', refusal);
}

/** Why an app cannot have a domain that it adds. It names no app of another namespace, which the submitter may not see. */
function domainRefusal(reader: StateReader, job: Job): string | undefined {
  const wanted = isAppService(job) ? domainsOf(job) : [];
  if (wanted.length === 0) return undefined;
  const owners = new DomainOwners(reader);
  const held = readClaim(reader, job)?.domains;
  const added = wanted.filter((domain) => held?.has(domain) !== true && !isGranted(owners.policy, domain, job));
  if (added.length === 0) return undefined;
  if (wanted.length > MAX_DOMAINS) return `An app can have at most ${MAX_DOMAINS} domains.`;
  // The name is quoted, because an operator may paste the command into a shell.
  const app = /^[\w-]+$/.test(job.id) ? job.id : shellQuote(job.id);
  for (const domain of added) {
    const holder = describeHolder(reader, owners, domain, job);
    if (holder !== undefined)
      return `The domain ${domain} belongs to ${holder}. Remove it there first, or have an operator run \`steppe ingress allow -namespace=${job.namespace} -app=${app} ${domain}\`.`;
  }
  return undefined;
}

function describeHolder(reader: StateReader, owners: DomainOwners, domain: string, job: Job): string | undefined {
  const { namespaces } = owners.policy;
  const app = owners
    .claimsOn(domain)
    .map((claim) => claim.job)
    .findLast(({ namespace }) => namespace === job.namespace || namespaces.includes(namespace));
  if (app !== undefined) return app.namespace === job.namespace ? `the app "${app.id}"` : 'an app of another namespace';
  for (const { namespace } of reader.find(SERVICE_INSTANCES, 'host', domain))
    if (namespace !== job.namespace && namespaces.includes(namespace)) return 'a job of another namespace';
  return undefined;
}

/** Names what the ingress leaves out of a job's tags. That is no error, because another proxy may read them. */
export const domainWarnings = (reader: StateReader, job: Job): readonly string[] => [
  ...ownerWarnings(reader, job),
  ...quotaWarnings(reader, job),
];

function ownerWarnings(reader: StateReader, job: Job): readonly string[] {
  const { namespace } = job;
  const owners = new DomainOwners(reader);
  const { namespaces, grants } = owners.policy;
  if (!namespaces.includes(namespace)) return [];
  return hostsInTags(tagsOfJob(job))
    .filter((host) => (owners.ownerOf(host)?.namespace ?? namespace) !== namespace)
    .filter((host) => !grants.some((grant) => grant.domain === host && grant.namespace === namespace))
    .slice(0, MAX_WARNINGS)
    .map(
      (host) =>
        `the domain ${host} belongs to an app of another namespace; this job may serve it once an operator has run \`steppe ingress allow -namespace=${namespace} ${host}\``,
    );
}
