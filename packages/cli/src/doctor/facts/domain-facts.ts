import type { ApiClient } from '@steppe/api';
import {
  authorityOf,
  chooseCertificates,
  INGRESS,
  INGRESS_JOB,
  ingressSettingsOf,
  ISSUER_TASK,
  listCertificates,
  PROXY_TASK,
  readIngress,
  type IngressView,
  type Validity,
} from '@steppe/apps/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { askCertificate } from '../../ingress/presented-certificate.js';
import { readBody } from '../../shared/read-body.js';
import type { Deadline } from './deadline.js';
import { valueOf, type Fact } from './fact.js';

interface CertificateFacts {
  /** `null` if the ingress presents none. */
  readonly validity: Fact<Validity | null>;
  /** `earlier` is an ACME server that the ingress no longer uses. */
  readonly source: 'own' | 'earlier' | 'acme';
  /** What the ingress has last logged about its attempt to get one. */
  readonly error: string | undefined;
}

export interface DomainFacts extends IngressView {
  /** By the domains that a running ingress serves. */
  readonly certificates: Readonly<Record<string, CertificateFacts>>;
}

const AT_ONCE = 8;
const LOG_BYTES = 256 * 1_024;
const MAX_ERROR_LENGTH = 600;

/** The ingress, and the domains of the apps that the token can see. */
export async function collectDomainFacts(client: ApiClient, deadline: Deadline): Promise<DomainFacts | undefined> {
  const ingress = valueOf(await deadline.attempt((options) => readIngress(client, options)));
  if (ingress === undefined) return undefined;
  const { Address, Domains, Namespaces = [], HasController } = ingress;
  const domains = Domains.filter(({ Namespace }) => Address !== '' && Namespaces.includes(Namespace)).map(
    ({ Name }) => Name,
  );
  if (domains.length === 0) return { ...ingress, certificates: {} };
  const log = deadline.attempt((options) => readLog(client, HasController ? ISSUER_TASK : PROXY_TASK, options));
  const sources = deadline.attempt(async (options) => {
    const authority = authorityOf(
      ingressSettingsOf(await client.get('/v1/job/{id}', INGRESS_JOB, options))?.server ?? '',
    );
    return {
      authority,
      chosen: chooseCertificates(HasController ? await listCertificates(client) : [], domains, {
        authority,
        nowMs: Date.now(),
      }),
    };
  });
  const entries = await mapLimit(domains, AT_ONCE, async (domain): Promise<[string, CertificateFacts]> => {
    const validity = await deadline.attempt(({ signal }) => askCertificate(Address, domain, signal));
    const line = valueOf(await log)?.findLast((each) => each.split(/[^\w.-]/).includes(domain));
    const error = line && oneLine(line.slice(line.indexOf('error=') + 'error='.length).slice(0, MAX_ERROR_LENGTH));
    const { authority, chosen } = valueOf(await sources) ?? {};
    const stored = chosen?.get(domain)?.authority ?? authority;
    return [domain, { validity, error, source: stored === authority ? 'acme' : stored === '' ? 'own' : 'earlier' }];
  });
  return { ...ingress, certificates: Object.fromEntries(entries) };
}

/** Its last errors. */
async function readLog(
  client: ApiClient,
  task: string,
  options: { readonly signal: AbortSignal },
): Promise<readonly string[]> {
  const [instance] =
    (await client.get('/v1/service/{path}', { path: INGRESS, namespace: INGRESS, stale: true }, options)) ?? [];
  const query = {
    id: instance?.AllocID ?? '',
    namespace: INGRESS,
    task,
    type: 'stdout',
    origin: 'end',
    offset: LOG_BYTES,
    plain: true,
  };
  const { body } = await client.download('/v1/client/fs/logs/{id}', query, options);
  return String(await readBody(body, 2 * LOG_BYTES))
    .split('\n')
    .filter((line) => line.includes(' ERR ') && line.includes('error='));
}
