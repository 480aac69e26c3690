import { UnexpectedResponse, type ApiClient, type Job } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { shellWord } from '@steppe/command-line';
import { appError } from '../errors.js';
import { INGRESS, INGRESS_JOB, servedBy } from './ingress-job.js';
import { listRoutes, type Route } from './routes.js';

/** Refuses a domain that another app has, and warns if nothing will serve one, as far as the token can see. */
export async function requireFreeDomains(
  client: ApiClient,
  { namespace, name, domains }: Route,
  warn: (text: string) => void,
): Promise<void> {
  if (domains.length === 0) return;
  for (const other of (await unlessDenied(listRoutes(client))) ?? []) {
    const taken = other.domains.find((domain) => domains.includes(domain));
    if (taken === undefined) continue;
    if (other.namespace === namespace ? other.name !== name : await mayBeServed(client, other.namespace))
      throw appError(
        'APP_REFUSED',
        `The domain ${taken} belongs to the app "${other.name}" in the namespace "${other.namespace}". Remove it there first.`,
      );
  }
  await warnUnlessServed(client, namespace, warn);
}

/** Any job can have the tags of a domain, which must not let a namespace that the ingress leaves out block one. */
const mayBeServed = (client: ApiClient, namespace: string): Promise<boolean> =>
  client.get('/v1/job/{id}', INGRESS_JOB).then(
    (job: Job) => job.Stop || servedBy(job).includes(namespace),
    () => true,
  );

/** Warns if no running ingress serves the domains of a namespace, as far as the token can see. */
export async function warnUnlessServed(
  client: ApiClient,
  namespace: string,
  warn: (text: string) => void,
): Promise<void> {
  const isServed = await client.get('/v1/job/{id}', INGRESS_JOB).then(
    (job: Job) => servedBy(job).includes(namespace),
    // Most tokens may not read it.
    (error: unknown) => !(error instanceof UnexpectedResponse && error.status === 404),
  );
  if (!isServed)
    warn(
      `no ingress serves the domains of this namespace; \`steppe ingress enable -namespace=${shellWord(namespace)}\` changes that`,
    );
  else if (await isIngressDown(client))
    warn(
      `the ingress is not running, so no domain answers; \`steppe job status -namespace=${INGRESS} ${INGRESS}\` shows why`,
    );
}

const isIngressDown = (client: ApiClient): Promise<boolean> =>
  client.get('/v1/job/{id}/summary', INGRESS_JOB).then(
    ({ Summary }) => Object.values(Summary ?? {}).every(({ Running }) => Running === 0),
    () => false,
  );
