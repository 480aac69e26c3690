import { createCertificateRequest } from '@steppe/certificates';
import type { JoinTokenParts } from '@steppe/certificates/internal';
import { formatJoinToken, pinnedCa } from '@steppe/certificates/internal';
import type { Clock } from '@steppe/runtime';
import { sleep } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { refusal, refuseIfAny, systemCode } from '../errors.js';
import { skewedClock } from '../plan/clock.js';
import type { Endpoint } from '../plan/endpoint.js';
import { formatEndpoint } from '../plan/endpoint.js';
import { isRegion } from '../plan/settings.js';
import type { AgentApi, AgentReply } from './agent-api.js';
import { callAgent, fieldsOf, printable } from './agent-api.js';
import type { Enrollment } from './enrollment-reply.js';
import { decodeEnrollment } from './enrollment-reply.js';

interface Applicant {
  readonly token: JoinTokenParts;
  readonly name: string;
  /** Its private key, which is not sent. */
  readonly key: string;
  readonly hosts: readonly string[];
}

/** Long enough for an election. */
const RETRY_FOR_MS = 30_000;
const RETRY_MS = 500;
const ADDRESS_REMEDY = 'Name a running server and the port of its API, by default 4646, which the firewall must allow.';

/** Exchanges a join token for a certificate. The token only goes to a server of the CA that it pins. @throws SETUP_REFUSED */
export async function enroll(
  server: Endpoint,
  { token, name, key, hosts }: Applicant,
  clock: Clock,
): Promise<Enrollment & { readonly region: string }> {
  const { ca, region } = await pinnedAuthority(server, token.pin, clock);
  const api = { ...server, trust: { ca, name: `server.${region}.nomad` } };
  const { role } = token;
  const CSR = await createCertificateRequest(key);
  const body = { Token: formatJoinToken(token), Role: role, Name: name, CSR, Addresses: hosts };
  const reply = await callPatiently(api, '/v1/join/enroll', { body, clock }).catch((error: unknown) => {
    throw refusal({
      cause: `${formatEndpoint(server)} has not proved to be a server of the token's cluster: ${printable(errorMessage(error))}.`,
      remedy: ADDRESS_REMEDY,
    });
  });
  if (reply.status !== 200) {
    throw refusal({
      cause: `The server has refused this machine: ${printable(reply.body)}`,
      remedy: remedyOf(reply, role),
    });
  }
  try {
    return { ...decodeEnrollment(fieldsOf(reply), { role, region, key }), region };
  } catch (error) {
    throw refusal({ cause: `Cannot join: ${errorMessage(error)}.`, remedy: 'Use the version of Steppe that it runs.' });
  }
}

/** Repeats a request while the region has no leader. */
export async function callPatiently(
  api: AgentApi,
  path: string,
  { clock, ...request }: { readonly body?: object; readonly token?: string; readonly clock: Clock },
): Promise<AgentReply> {
  const deadline = clock.monotonic() + RETRY_FOR_MS;
  for (;;) {
    const reply = await callAgent(api, path, request);
    if (reply.status < 500 || clock.monotonic() > deadline) return reply;
    await sleep(clock, RETRY_MS);
  }
}

function remedyOf({ status }: AgentReply, role: string): string {
  if (status === 403) return `Create a new token on a server: steppe join-token create -role=${role}`;
  if (status === 409) return 'Choose another name with -name, or remove the old server first.';
  return 'Check the server with `steppe doctor`.';
}

async function pinnedAuthority(server: Endpoint, pin: string, clock: Clock): Promise<{ ca: string; region: string }> {
  const place = formatEndpoint(server);
  const sentMs = clock.now();
  const reply = await callAgent(server, '/v1/join/ca').catch((error: unknown) => {
    const reason = systemCode(error) === 'EPROTO' ? 'it does not speak TLS' : printable(errorMessage(error));
    throw refusal({ cause: `${place} does not answer as a server's API: ${reason}.`, remedy: ADDRESS_REMEDY });
  });
  const receivedMs = clock.now();
  const { CA: bundle, Region: region, Time: time } = fieldsOf(reply);
  const serverMs = typeof time === 'string' ? Date.parse(time) : Number.NaN;
  if (
    reply.status !== 200 ||
    typeof bundle !== 'string' ||
    typeof region !== 'string' ||
    !isRegion(region) ||
    Number.isNaN(serverMs)
  ) {
    const detail = reply.status === 200 ? 'its reply is invalid' : `${reply.status} ${printable(reply.body)}`;
    throw refusal({ cause: `${place} does not let machines join: ${detail}`, remedy: ADDRESS_REMEDY });
  }
  const ca = pinnedCa(bundle, pin);
  if (ca === undefined) {
    throw refusal({
      cause: `${place} has another CA than the one that the token pins. The token was not sent.`,
      remedy:
        'Check that the address and the token are from the same cluster. If they are, the connection is being intercepted.',
    });
  }
  refuseIfAny(skewedClock({ sentMs, serverMs, receivedMs }));
  return { ca, region };
}
