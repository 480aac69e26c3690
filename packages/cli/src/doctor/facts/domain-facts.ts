import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { INGRESS, INGRESS_JOB, listRoutes, servedBy, TASK } from '@steppe/apps/internal';
import { clientTls } from '@steppe/runtime/http/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { once } from 'node:events';
import { connect } from 'node:tls';
import { readBody } from '../../shared/read-body.js';
import type { Deadline } from './deadline.js';
import { valueOf, type Fact } from './fact.js';

export interface DomainFacts {
  readonly domain: string;
  readonly namespace: string;
  /** Whether an ingress serves that namespace. */
  readonly isServed: Fact<boolean>;
  /** The end of the certificate that the ingress presents for it, in Unix milliseconds; 0 if it has none. */
  readonly validUntilMs: Fact<number>;
  /** What the ingress has last logged about its attempt to get one. */
  readonly error: string | undefined;
}

const AT_ONCE = 8;
const LOG_BYTES = 256 * 1_024;
const MAX_ERROR_LENGTH = 600;

/** The domains of the running apps that the token can see. */
export async function collectDomainFacts(client: ApiClient, deadline: Deadline): Promise<readonly DomainFacts[]> {
  const routes = valueOf(await deadline.attempt((options) => listRoutes(client, options))) ?? [];
  if (routes.length === 0) return [];
  const ingress = await deadline.attempt(async (options) => ({
    served: servedBy(await unlessMissing(client.get('/v1/job/{id}', { ...INGRESS_JOB, stale: true }, options))),
    instances: await client.get('/v1/service/{path}', { path: INGRESS, namespace: INGRESS, stale: true }, options),
  }));
  const [instance] = valueOf(ingress)?.instances ?? [];
  let log: Promise<Fact<string>> | undefined;
  const all = routes.flatMap(({ namespace, domains }) => domains.map((domain) => ({ namespace, domain })));
  return mapLimit(all, AT_ONCE, async ({ namespace, domain }): Promise<DomainFacts> => {
    const isServed = 'value' in ingress ? { value: ingress.value.served.includes(namespace) } : ingress;
    if (instance === undefined)
      return { namespace, domain, isServed, validUntilMs: { missing: 'the ingress is not running' }, error: undefined };
    const validUntilMs = await deadline.attempt(({ signal }) => askCertificate(instance, domain, signal));
    const query = { namespace: INGRESS, task: TASK, type: 'stdout', origin: 'end', offset: LOG_BYTES, plain: true };
    log ??= deadline.attempt(async (options) =>
      String(
        await readBody(
          (await client.download('/v1/client/fs/logs/{id}', { id: instance.AllocID, ...query }, options)).body,
          2 * LOG_BYTES,
        ),
      ),
    );
    const line = valueOf(await log)
      ?.split('\n')
      .findLast((each) => each.includes(' ERR ') && each.includes(`"${domain}"`));
    const error =
      line === undefined
        ? undefined
        : oneLine(line.slice(line.indexOf('error=') + 'error='.length).slice(0, MAX_ERROR_LENGTH));
    return { namespace, domain, isServed, validUntilMs, error };
  });
}

async function askCertificate(
  { Address, Port }: { readonly Address: string; readonly Port: number },
  domain: string,
  signal: AbortSignal,
): Promise<number> {
  // The question is which certificate it has, and not whether this machine trusts its CA.
  const socket = connect({ host: Address, port: Port, ...clientTls({ verify: false, serverName: domain }) });
  try {
    await once(socket, 'secureConnect', { signal });
    const certificate = socket.getPeerX509Certificate();
    return certificate?.checkHost(domain) === undefined ? 0 : Date.parse(certificate.validTo);
  } finally {
    socket.destroy();
  }
}
