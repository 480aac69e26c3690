import type { JoinTokenParts } from '@steppe/certificates/internal';
import { sleep } from '@steppe/runtime';
import { readFileSync } from 'node:fs';
import { callAgent, printable, type AgentApi } from '../cluster/agent-api.js';
import { enroll, isNameTaken, renewCertificate, type Admission, type Issued } from '../cluster/enroll.js';
import type { Enrollment } from '../cluster/enrollment-reply.js';
import { fetchJoinStatus, type JoinStatus, type StatusReply } from '../cluster/join-status.js';
import { problemsOf, refusal, type Problem } from '../errors.js';
import { isPresent, readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { invocationOf } from '../plan/advice.js';
import { formatEndpoint, type Endpoint } from '../plan/endpoint.js';
import { hostsOf } from '../plan/settings.js';
import { readAgentData } from './agent-data.js';
import { readTrustedCas, type Installation } from './installation.js';
import { LEAVE_FIRST } from './membership.js';

/** The answers of a server in the machine's own region. */
export interface Contact {
  readonly server: Endpoint;
  /** The join status, or `undefined` if the region has no leader. */
  readonly status: JoinStatus | undefined;
  /** `undefined` without a valid token. */
  readonly enrollment?: Enrollment;
  readonly issued?: Issued;
}

interface Request {
  readonly server: Endpoint;
  readonly token: JoinTokenParts;
  /** Whether the user vouches for a region that a client does not recognize. */
  readonly trustsRegion: boolean;
}

type Outcome = Admission | readonly Problem[];

const NAME_WAIT = { attempts: 20, pauseMs: 3_000 };

/**
 * Asks a server about a machine that has joined before. Sends it no secret of the machine unless its CA is trusted.
 * @returns `undefined` if the server does not answer
 * @throws SETUP_REFUSED unless it belongs to the machine's region, and admits the machine
 */
export async function contactRegion(
  machine: Installation,
  request: Request,
  host: SetupHost,
): Promise<Contact | undefined> {
  const { layout, settings } = machine;
  const { server, token } = request;
  const { id, node } = readAgentData(layout, host);
  const api = serverApi(machine, server);
  const reply = await fetchJoinStatus(api, id);
  // The quorum may need this very server, so it does not wait for one.
  if (layout.role === 'server' && reply.kind === 'unavailable') return { server, status: undefined };

  const hasTrustedCa = reply.kind !== 'unverified';
  const applicant = { token, key: readFileSync(layout.key, 'utf8'), name: settings.name, hosts: hostsOf(settings) };
  const earlier = {
    node,
    config: layout.config,
    invocation: invocationOf(layout, host),
    ...(hasTrustedCa && { trust: api.trust }),
  };
  const apply = (): Promise<Outcome> => enroll(server, { ...applicant, ...earlier }, host).catch(problemsOf);
  const isWiped = layout.role === 'client' && node === undefined && !isPresent(layout.introductionToken);
  const enrollment = await (isWiped ? untilNameIsFree(apply, host) : apply());
  if (!('certificate' in enrollment)) return continueRefused(machine, { server, reply, problems: enrollment }, host);

  const status = answerIn(reply) ?? answerIn(await fetchJoinStatus(enrollment.api, id));
  const doubt = findDoubt(machine, { ...request, enrollment, status, hasTrustedCa }, host);
  if (doubt !== undefined) throw refusal(doubt);
  return { server, status, enrollment, issued: enrollment };
}

/** A wiped client's former node keeps its name until it has missed its heartbeats. */
async function untilNameIsFree(apply: () => Promise<Outcome>, { clock, print }: SetupHost): Promise<Outcome> {
  for (let attempt = 1; ; attempt += 1) {
    const outcome = await apply();
    if ('certificate' in outcome || !outcome.some(isNameTaken) || attempt === NAME_WAIT.attempts) return outcome;
    if (attempt === 1) print('Waiting until the previous node with this name is down ...');
    await sleep(clock, NAME_WAIT.pauseMs);
  }
}

/** A server of a machine's region, as far as the machine's CAs tell. */
export const serverApi = ({ layout, settings }: Installation, server: Endpoint): Required<AgentApi> => ({
  ...server,
  trust: { ca: readTrustedCas(layout), name: `server.${settings.region}.nomad` },
});

export const answerIn = (reply: StatusReply): JoinStatus | undefined => (reply.kind === 'answered' ? reply : undefined);

/** A member of the region needs no valid token. */
async function continueRefused(
  machine: Installation,
  { server, reply, problems }: { server: Endpoint; reply: StatusReply; problems: readonly Problem[] },
  host: SetupHost,
): Promise<Contact | undefined> {
  const { layout } = machine;
  const status = answerIn(reply);
  const isStranger = reply.kind === 'unverified' && (await letsMachinesJoin(server));
  if (isStranger || problems.some(isNameTaken) || hasSameId(machine, status, host) === false)
    throw refusal(...problems);
  const canRenew = layout.role === 'client' && reply.kind === 'answered';
  const holder = { node: readAgentData(layout, host).node, key: readFileSync(layout.key, 'utf8') };
  const issued = canRenew
    ? await renewCertificate(serverApi(machine, server), holder, machine.settings.address)
    : undefined;
  if (issued === 'refused') throw refusal(...problems);
  for (const { cause } of problems) host.warn(`Continuing with the certificate that this machine has. ${cause}`);
  return reply.kind === 'unverified' ? undefined : { server, status, ...(issued && { issued }) };
}

const letsMachinesJoin = async (server: Endpoint): Promise<boolean> =>
  (await callAgent(server, '/v1/join/ca').catch(() => undefined))?.status === 200;

/** Whether a client knows the region by this ID; `undefined` if either has none. */
function hasSameId(machine: Installation, status: JoinStatus | undefined, host: SetupHost): boolean | undefined {
  const known = [readAgentData(machine.layout, host).regionId, machine.settings.regionId].filter(Boolean);
  if (machine.layout.role === 'server' || known.length === 0 || !status?.regionId) return undefined;
  return known.includes(status.regionId);
}

interface Evidence extends Request {
  readonly enrollment: Admission;
  readonly status: JoinStatus | undefined;
  readonly hasTrustedCa: boolean;
}

/** A region proves itself with a secret that outlasts its CAs and its servers: the state secret, or that of the node. */
function findDoubt(machine: Installation, evidence: Evidence, host: SetupHost): Problem | undefined {
  const { layout, settings } = machine;
  const { enrollment, status, hasTrustedCa, trustsRegion } = evidence;
  const place = formatEndpoint(evidence.server);
  const foreign = (reason: string, remedy = LEAVE_FIRST): Problem => ({
    cause: `This machine is a ${layout.role} of another cluster: ${place} has ${reason}.`,
    remedy: `Check the address and the token. ${remedy}`,
  });
  if (enrollment.region !== settings.region)
    return foreign(`the region ${enrollment.region}, not ${printable(settings.region)}`);
  if (enrollment.ofServer !== undefined) {
    const { stateSecret, gossipKeys } = enrollment.ofServer;
    const own = readIfPresent(layout.stateSecret)?.trim();
    if (own) return own === stateSecret ? undefined : foreign('another state secret');
    return hasTrustedCa || gossipKeys.includes(settings.gossipKey) ? undefined : foreign('another CA and cluster key');
  }
  if (enrollment.knowsNode || trustsRegion) return undefined;
  const override = "add -trust-region: its servers then control this machine's tasks and data.";
  const isSame = hasSameId(machine, status, host);
  if (isSame === false) {
    return foreign(
      'another region ID',
      `If you are rebuilding the region, restore its state first. To join it as it is, ${override}`,
    );
  }
  // Anybody can claim an ID, so it suffices only for a machine without a node.
  const isBlank = readAgentData(layout, host).node === undefined && (isSame ?? !isPresent(layout.certificate));
  if (hasTrustedCa || isBlank) return undefined;
  return {
    cause: `${place} has a CA that this machine does not trust, and has not proved that it knows this node.`,
    remedy: `If you are sure that the token is from this machine's region, ${override}`,
  };
}
