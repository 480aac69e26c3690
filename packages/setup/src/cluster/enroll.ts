import { createCertificateRequest } from '@steppe/certificates';
import { formatJoinToken, pinnedCa, regionProof, type JoinTokenParts } from '@steppe/certificates/internal';
import { secretDigest, versionRefusal } from '@steppe/domain/internal';
import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { errorMessage, Secret } from '@steppe/values';
import { isIP } from 'node:net';
import * as v from 'valibot';
import { refusal, refuseIfAny, systemCode, type Problem } from '../errors.js';
import { tryConnection } from '../machine/ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { evictionRemedy, type Invocation } from '../plan/advice.js';
import { skewedClock } from '../plan/clock.js';
import { formatEndpoint, type Endpoint } from '../plan/endpoint.js';
import { isRegion } from '../plan/settings.js';
import { callAgent, printable, type AgentApi, type AgentReply } from './agent-api.js';
import { decodeEnrollment, type Enrollment } from './enrollment-reply.js';

/** With which a client agent that has been started authenticates. */
export interface NodeCredentials {
  readonly id: string;
  readonly secret: string;
}

interface Applicant {
  readonly token: JoinTokenParts;
  readonly name: string;
  /** Its private key, which is not sent. */
  readonly key: string;
  /** Its advertised address comes first. */
  readonly hosts: readonly string[];
  /** Its secret is not sent. */
  readonly node?: NodeCredentials | undefined;
  /** Where it has its name from, if not from the command line. */
  readonly config?: string;
  /** Only for a machine that has joined before. */
  readonly invocation?: Invocation;
  /** Replaces the token's CA, for a machine that relies on the reply because it knows the server's. */
  readonly trust?: Required<AgentApi>['trust'];
}

export type Issued = Pick<Enrollment, 'certificate' | 'ca'>;

export interface Admission extends Enrollment {
  readonly region: string;
  readonly api: Required<AgentApi>;
  /** Whether the server has proved that its region knows the node's secret, and has these CAs. */
  readonly knowsNode: boolean;
}

interface ServerRefusal extends Problem {
  readonly isNameTaken: boolean;
}

type Host = Pick<SetupHost, 'clock' | 'warn'>;

/** Long enough for an election. */
const RETRY_FOR_MS = 30_000;
const RETRY_MS = 500;
const NOTICE_AFTER_MS = 3_000;
const QUORUM_REMEDY = 'Check the region with `steppe doctor`. Without a quorum, start the servers that are down.';
const ADDRESS_REMEDY = 'Name a running server and the port of its API, by default 4646, which the firewall must allow.';

const CA_REPLY = v.object({
  CA: v.string(),
  Region: v.pipe(v.string(), v.check(isRegion)),
  Time: v.pipe(v.string(), v.transform(Date.parse), v.finite()),
  Version: v.optional(v.string()),
});

const RENEWAL_REPLY = v.object({ CA: v.string(), Certificate: v.string() });

/** Exchanges a join token for a certificate. The token only goes to a server of the CA that it pins, or of `trust`. @throws SETUP_REFUSED */
export async function enroll(server: Endpoint, applicant: Applicant, host: Host): Promise<Admission> {
  const { token, name, key, hosts, node } = applicant;
  const { ca, region } = await fetchPinnedAuthority(server, token.pin, host.clock);
  const api = { ...server, trust: applicant.trust ?? { ca, name: `server.${region}.nomad` } };
  const { role } = token;
  const CSR = await createCertificateRequest(key);
  const body = { Token: formatJoinToken(token), Role: role, Name: name, CSR, Addresses: hosts, NodeID: node?.id };
  const reply = await sendEnrollment(role === 'client' ? await preferSource(api, hosts[0]) : api, body, host);
  if (reply.status !== 200) {
    const problem: ServerRefusal = {
      cause: `The server has refused this machine: ${printable(reply.body)}`,
      remedy: remedyOf(reply, applicant),
      isNameTaken: reply.status === 409,
    };
    throw refusal(problem);
  }
  try {
    const fields = tryDecodeJson(JSON_OBJECT, reply.body) ?? {};
    const enrollment = decodeEnrollment(fields, { role, region, key });
    const proof = node && regionProof(secretDigest(new Secret(node.secret)), CSR, enrollment.ca);
    return { ...enrollment, region, api, knowsNode: proof !== undefined && fields['RegionProof'] === proof };
  } catch (error) {
    throw refusal({ cause: `Cannot join: ${errorMessage(error)}.`, remedy: 'Use the version of Steppe that it runs.' });
  }
}

/** A client's certificate names the address that its request comes from, so that is the advertised one if possible. */
async function preferSource(api: AgentApi, localAddress = ''): Promise<AgentApi> {
  const bound = { ...api, localAddress };
  return isIP(localAddress) !== 0 && (await tryConnection(bound)).error === undefined ? bound : api;
}

/** Whether a problem of {@link enroll} is that another agent has the name. */
export const isNameTaken = (problem: Problem): boolean => 'isNameTaken' in problem && problem.isNameTaken === true;

/** Without a quorum, a server takes long to answer even with an error, so the user is told early. */
async function sendEnrollment(api: AgentApi, body: object, { clock, warn }: Host): Promise<AgentReply> {
  const place = formatEndpoint(api);
  const notice = clock.setTimer(NOTICE_AFTER_MS, () =>
    warn(`${place} has not confirmed the token yet: its region may have no quorum. Still trying ...`),
  );
  try {
    return await callPatiently(api, '/v1/join/enroll', { body, clock });
  } catch (error) {
    throw refusal(unanswered(place, error));
  } finally {
    notice.cancel();
  }
}

const unanswered = (place: string, error: unknown): Problem =>
  systemCode(error) === 'ABORT_ERR'
    ? { cause: `${place} has not confirmed the token in time.`, remedy: QUORUM_REMEDY }
    : {
        cause: `${place} has not proved to be a server of the token's cluster: ${printable(errorMessage(error))}.`,
        remedy: ADDRESS_REMEDY,
      };

/** Needs no token. @returns `refused` if the node has never registered or was purged, and `undefined` without an answer */
export async function renewCertificate(
  api: Required<AgentApi>,
  { node, key }: Pick<Applicant, 'node' | 'key'>,
  address: string,
): Promise<Issued | 'refused' | undefined> {
  if (node === undefined) return 'refused';
  const body = { NodeID: node.id, SecretID: node.secret, CSR: await createCertificateRequest(key) };
  const reply = await callAgent(await preferSource(api, address), '/v1/join/renew', { body }).catch(() => undefined);
  if (reply?.status === 403) return 'refused';
  const issued = tryDecodeJson(RENEWAL_REPLY, reply?.body ?? '');
  return issued && { ca: issued.CA, certificate: issued.Certificate };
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

function remedyOf({ status, body }: AgentReply, { token: { role }, config, invocation }: Applicant): string {
  if (status === 403 && body.includes('was evicted') && invocation !== undefined) return evictionRemedy(invocation);
  if (status === 403) return `Create a new token on a server: steppe join-token create -role=${role}`;
  if (status === 409) {
    const rename = config === undefined ? 'Choose another name with -name' : `Set another name in ${config}`;
    return role === 'server'
      ? `${rename}, or remove the old server first.`
      : `${rename}. To replace that node, stop its agent, and wait until \`steppe node status\` shows it as down.`;
  }
  return status === 503 ? QUORUM_REMEDY : 'Check the server with `steppe doctor`.';
}

async function fetchPinnedAuthority(
  server: Endpoint,
  pin: string,
  clock: Clock,
): Promise<{ ca: string; region: string }> {
  const place = formatEndpoint(server);
  const sentMs = clock.now();
  const reply = await callAgent(server, '/v1/join/ca').catch((error: unknown) => {
    const reason = systemCode(error) === 'EPROTO' ? 'it does not speak TLS' : printable(errorMessage(error));
    throw refusal({ cause: `${place} does not answer as a server's API: ${reason}.`, remedy: ADDRESS_REMEDY });
  });
  const receivedMs = clock.now();
  const authority = tryDecodeJson(CA_REPLY, reply.body);
  if (reply.status !== 200 || authority === undefined) {
    const detail = reply.status === 200 ? 'its reply is invalid' : `${reply.status} ${printable(reply.body)}`;
    throw refusal({ cause: `${place} does not let machines join: ${detail}`, remedy: ADDRESS_REMEDY });
  }
  const { CA: bundle, Region: region, Time: serverMs } = authority;
  const ca = pinnedCa(bundle, pin);
  if (ca === undefined) {
    throw refusal({
      cause: `${place} has another CA than the one that the token pins. The token was not sent.`,
      remedy:
        'Check that the address and the token are from the same cluster. If its CA has changed since, use a new token from `steppe join-token create`. Otherwise, the connection is being intercepted.',
    });
  }
  const outdated = versionRefusal(`The server at ${place}`, authority.Version);
  if (outdated !== undefined) throw refusal({ cause: `${printable(outdated)}.`, remedy: 'The token was not sent.' });
  refuseIfAny(skewedClock({ sentMs, serverMs, receivedMs }));
  return { ca, region };
}
