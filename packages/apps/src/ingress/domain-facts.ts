// What `steppe doctor` finds out about the ingress, as far as its token and its time allow.
import type { ApiClient, IngressStatus, Job } from '@steppe/api';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { readBody } from '@steppe/runtime/http/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import * as v from 'valibot';
import {
  authorityOf,
  chooseCertificates,
  INGRESS,
  ingressSettingsOf,
  listCertificates,
  type IngressSettings,
  type Validity,
} from '#ingress-job';
import { hazardOf, type IngressHazard } from './ingress-hazard.js';
import { CONTROLLER_TASK } from './ingress-job.js';
import { readIngress } from './ingress-status.js';
import { askCertificate, isOrderWaiting } from './presented-certificate.js';
import { replacementFor, versionIn } from './traefik-release.js';
import { askRunningTraefik, installAdvice, recordedVersion } from './traefik-update.js';

type Fact<T> = { readonly value: T } | { readonly missing: string };
const valueOf = <T>(fact: Fact<T>): T | undefined => ('value' in fact ? fact.value : undefined);

interface Deadline {
  /** Runs one step. Never rejects. */
  attempt<T>(step: (options: { readonly signal: AbortSignal }) => Promise<T>): Promise<Fact<T>>;
}

interface TraefikFacts {
  readonly version: string;
  /** If the version has known vulnerabilities, the release that should replace it, and how to install that. */
  readonly replacement: { readonly release: string; readonly advice: string } | undefined;
}

interface CertificateFacts {
  /** The validity of the presented certificate; `null` if the ingress presents none. */
  readonly validity: Fact<Validity | null>;
  /** Where the certificate comes from. `earlier` is an ACME server that the ingress no longer uses. */
  readonly source: 'own' | 'earlier' | 'acme';
  /** What the ingress has last logged about its attempt to get one. */
  readonly error: string | undefined;
  /** Whether a quota holds back its order. */
  readonly isWaiting?: boolean;
}

export interface DomainFacts extends IngressStatus {
  /** The facts about each domain that a running ingress serves. */
  readonly certificates: Readonly<Record<string, CertificateFacts>>;
  /** What makes the running ingress unsafe, if the token may read its job. */
  readonly hazard?: IngressHazard | undefined;
  /** The facts about Traefik, if the ingress is running. */
  readonly traefik?: Fact<TraefikFacts> | undefined;
}

interface ServedDomains {
  readonly address: string;
  readonly domains: readonly string[];
  /** The settings of the ingress, if the token may read its job. */
  readonly settings: IngressSettings | undefined;
}

const AT_ONCE = 8;
const LOG_BYTES = 256 * 1_024;
const MAX_ERROR_LENGTH = 600;
const FAILURE = v.object({ error: v.string() });

/** The ingress, and the domains of the apps that the token can see. */
export async function collectDomainFacts(client: ApiClient, deadline: Deadline): Promise<DomainFacts | undefined> {
  const ingress = valueOf(await deadline.attempt((options) => readIngress(client, options)));
  if (ingress === undefined) return undefined;
  const { Address, Domains, Namespaces } = ingress;
  const domains = Domains.filter(({ Namespace }) => Address !== '' && Namespaces.includes(Namespace)).map(
    ({ Name }) => Name,
  );
  // A token that sees no served namespace has no business with the proxy.
  if (Address === '' || Namespaces.length === 0) return { ...ingress, certificates: {} };
  const job = await deadline.attempt((options) => client.get('/v1/job/{id}', INGRESS_JOB, options));
  const settings = ingressSettingsOf(valueOf(job));
  const traefik = collectTraefikFacts(client, job, deadline);
  const hazard = settings && hazardOf(settings);
  const target = { address: Address, domains, settings };
  const certificates = domains.length === 0 ? {} : await collectCertificateFacts(client, target, deadline);
  return { ...ingress, hazard, certificates, traefik: await traefik };
}

async function collectCertificateFacts(
  client: ApiClient,
  { address, domains, settings }: ServedDomains,
  deadline: Deadline,
): Promise<DomainFacts['certificates']> {
  const log = deadline.attempt((options) => readLog(client, options));
  const sources = deadline.attempt(async () => settings && readSources(client, domains, settings));
  const entries = await mapLimit(domains, AT_ONCE, async (domain): Promise<[string, CertificateFacts]> => {
    const validity = await deadline.attempt(({ signal }) => askCertificate(address, domain, signal));
    const logged = errorOfController(valueOf(await log) ?? [], domain);
    const error = logged && oneLine(logged.slice(0, MAX_ERROR_LENGTH));
    const isWaiting =
      valueOf(validity) === null &&
      valueOf(await deadline.attempt(({ signal }) => isOrderWaiting(address, domain, signal))) === true;
    return [domain, { validity, error, isWaiting, source: valueOf(await sources)?.get(domain) ?? 'acme' }];
  });
  return Object.fromEntries(entries);
}

/** The source of the stored certificate that the ingress would choose for each domain that has one. */
async function readSources(
  client: ApiClient,
  domains: readonly string[],
  { server }: IngressSettings,
): Promise<ReadonlyMap<string, CertificateFacts['source']>> {
  const authority = authorityOf(server);
  const chosen = chooseCertificates(await listCertificates(client), domains, { authority, nowMs: Date.now() });
  const sourceOf = (issuer: string): CertificateFacts['source'] => {
    if (issuer === authority) return 'acme';
    return issuer === '' ? 'own' : 'earlier';
  };
  return new Map(Array.from(chosen, ([domain, certificate]) => [domain, sourceOf(certificate.authority)]));
}

/** Makes the ingress order its certificates again. */
export const REORDER_COMMAND = `steppe job restart -yes -namespace=${INGRESS} -task=${CONTROLLER_TASK} ${INGRESS}`;

/**
 * The error of the domain's last failed order, or of a failure of all orders since which nothing has been ordered. The
 * controller logs a time, a fixed message and JSON on each line.
 */
function errorOfController(lines: readonly string[], domain: string): string | undefined {
  const lastOrder = lines.findLastIndex((line) => /^\S{1,40} ordering certificates /.test(line));
  const line = lines.findLast(
    (each, at) =>
      (at > lastOrder && /^\S{1,40} failed to order certificates /.test(each)) ||
      each.includes(` an order has failed {"host":"${domain}"`),
  );
  return line && tryDecodeJson(FAILURE, line.slice(line.indexOf('{')))?.error;
}

/** The last lines of the controller's log. */
async function readLog(client: ApiClient, options: { readonly signal: AbortSignal }): Promise<readonly string[]> {
  const query = {
    id: await readAllocationId(client, options),
    namespace: INGRESS,
    task: CONTROLLER_TASK,
    type: 'stdout',
    origin: 'end',
    offset: LOG_BYTES,
    plain: true,
  };
  const { body } = await client.download('/v1/client/fs/logs/{id}', query, options);
  return String(await readBody(body, 2 * LOG_BYTES)).split('\n');
}

async function collectTraefikFacts(client: ApiClient, job: Fact<Job>, deadline: Deadline): Promise<Fact<TraefikFacts>> {
  if ('missing' in job) return job;
  const settings = ingressSettingsOf(job.value);
  if (settings === undefined) return { missing: 'the job of the ingress has no settings' };
  const output = await deadline.attempt(async (options) =>
    askRunningTraefik(client, await readAllocationId(client, options), options.signal),
  );
  // A token that may only read cannot ask Traefik.
  const version = 'value' in output ? versionIn(output.value) : recordedVersion(settings);
  if (version !== undefined) {
    const release = replacementFor(version);
    const replacement = release === undefined ? undefined : { release, advice: installAdvice(settings, release) };
    return { value: { version, replacement } };
  }
  const cause =
    'value' in output ? 'it names none' : `${oneLine(output.missing)}; \`steppe ingress enable -update\` records it`;
  return { missing: `the version of Traefik is unknown: ${cause}` };
}

async function readAllocationId(client: ApiClient, options: { readonly signal: AbortSignal }): Promise<string> {
  const query = { path: INGRESS, namespace: INGRESS, stale: true };
  return (await client.get('/v1/service/{path}', query, options))?.[0]?.AllocID ?? '';
}
