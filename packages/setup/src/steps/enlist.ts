import { createKey } from '@steppe/certificates';
import type { JoinTokenParts } from '@steppe/certificates/internal';
import { privateAddress } from '@steppe/values';
import { readFileSync } from 'node:fs';
import { printable } from '../cluster/agent-api.js';
import { enroll, isFinal } from '../cluster/enroll.js';
import type { Enrollment } from '../cluster/enrollment-reply.js';
import { findUnreachablePorts } from '../cluster/reachability.js';
import type { JoinFlags } from '../commands/flags.js';
import { problemsOf, refusal, refuseIfAny, type Problem } from '../errors.js';
import { tryConnection } from '../machine/ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { formatEndpoint, type Endpoint } from '../plan/endpoint.js';
import type { Layout } from '../plan/layout.js';
import { hostsOf, invalidSettings, settingsOf, type Settings } from '../plan/settings.js';
import {
  completeInstallation,
  createInstallation,
  isSignedBy,
  needsCertificate,
  nodeCredentials,
  readInstallation,
  reissueCertificate,
  writeCertificate,
  writeIntroductionToken,
  writeTrustedCas,
  type Installation,
} from './installation.js';
import { otherCluster, otherRoleProblems } from './membership.js';
import { startAgent } from './start-agent.js';
import { surveyMachine } from './survey.js';

interface Request {
  readonly layout: Layout;
  readonly flags: JoinFlags;
  readonly server: Endpoint;
  readonly token: JoinTokenParts;
}

const SINGLE_SERVER: Problem = {
  cause: 'The region can have only one server, because that stores the state without etcd.',
  remedy: 'Install etcd there, set engine = "etcd" in the state block of its configuration, and restart it.',
};

/** Sets up an agent with a join token, or finishes that, and starts it. The caller holds the lock. */
export async function enlist(request: Request, host: SetupHost): Promise<Installation> {
  const earlier = readInstallation(request.layout, host);
  return earlier === undefined ? enlistFirstTime(request, host) : enlistAgain(earlier, request, host);
}

async function enlistFirstTime({ layout, flags, server, token }: Request, host: SetupHost): Promise<Installation> {
  // The route to the server shows which of the machine's networks is the cluster's.
  const { from: address = privateAddress(host.interfaces) ?? '' } = await tryConnection(server);
  const wanted = settingsOf(flags, { name: host.hostName, address });
  const survey = await surveyMachine({ layout, flags, earlier: undefined, wanted }, host);
  const problems = [
    ...otherRoleProblems({ layout, dir: flags.dir, httpPort: wanted.httpPort, pins: [token.pin] }, host),
    ...survey.problems,
  ];
  if (invalidSettings(wanted).length > 0) throw refusal(...problems);
  const key = createKey();
  const enrollment = await enroll(server, { token, key, name: wanted.name, hosts: hostsOf(wanted) }, host).catch(
    (error: unknown) => {
      throw refusal(...problems, ...problemsOf(error));
    },
  );
  if (enrollment.ofServer?.isSingleServer === true) throw refusal(...problems, SINGLE_SERVER);
  refuseIfAny([...problems, ...(await findUnreachablePorts(layout.role, enrollment, host.warn))]);

  const { certificate, ca, region, hasAcls, nodePool, ofServer } = enrollment;
  const settings: Settings = {
    ...survey.settings,
    region,
    hasAcls,
    nodePool,
    datacenter: flags.datacenter ?? enrollment.datacenter,
    servers: serversOf(layout, enrollment),
    ...(ofServer && {
      gossipKey: ofServer.gossipKeys[0] ?? '',
      certificateTtl: ofServer.certificateTtl.replace(/(?<=h)0m0s$/, ''),
      enforcement: ofServer.enforcement,
      hasStateSecret: ofServer.stateSecret !== '',
    }),
  };
  host.print(
    `Joining the region ${region} as the ${layout.role} ${settings.name}, with the address ${settings.address}.`,
  );
  if (ofServer !== undefined && ofServer.gossipKeys.length > 1) {
    host.warn(
      'The servers have several cluster keys, and this one gets only the primary one. Install the others again.',
    );
  }
  const secrets = ofServer && {
    caKey: ofServer.caKey,
    ...(settings.hasStateSecret && { stateSecret: ofServer.stateSecret }),
  };
  const installation = createInstallation({ layout, settings, certificate }, { ca, key, ...secrets });
  completeInstallation(installation, host);
  if (enrollment.introductionToken !== undefined) writeIntroductionToken(layout, enrollment.introductionToken);
  await startAgent(installation, { ...survey, hasNewCertificate: false }, host);
  return installation;
}

async function enlistAgain(earlier: Installation, request: Request, host: SetupHost): Promise<Installation> {
  const { layout, settings } = earlier;
  const survey = await surveyMachine({ layout, flags: request.flags, earlier, wanted: settings }, host);
  refuseIfAny([...otherCluster(layout, [request.token.pin]), ...survey.problems]);
  const enrollment = layout.role === 'client' ? await enrollAgain(earlier, request, host) : undefined;
  refuseIfAny(otherPool(earlier, enrollment));

  host.print(`This machine has already joined, as the ${layout.role} ${settings.name}.`);
  completeInstallation(earlier, host);
  const needsReissue = layout.role === 'server' && needsCertificate(earlier, host);
  if (needsReissue) await reissueCertificate(earlier, host);
  const wasReplaced = enrollment !== undefined && refreshClient(earlier, enrollment, host);
  await startAgent(earlier, { ...survey, hasNewCertificate: needsReissue || wasReplaced }, host);
  return earlier;
}

/** A client that has registered can start without this, for example after its token has expired, and renews its certificate itself. */
function enrollAgain(
  { layout, settings }: Installation,
  { server, token }: Request,
  host: SetupHost,
): Promise<Enrollment | undefined> {
  const applicant = { token, key: readFileSync(layout.key, 'utf8'), name: settings.name, hosts: hostsOf(settings) };
  const earlier = { node: nodeCredentials(layout, host), config: layout.config };
  return enroll(server, { ...applicant, ...earlier }, host).catch((error: unknown) => {
    if (problemsOf(error).some(isFinal)) throw error;
    for (const { cause } of problemsOf(error))
      host.warn(`Continuing with the certificate that this machine has. ${cause}`);
    return undefined;
  });
}

/** @returns whether it has replaced the certificate */
function refreshClient(client: Installation, enrollment: Enrollment, host: SetupHost): boolean {
  const { layout, settings } = client;
  if (enrollment.introductionToken !== undefined) writeIntroductionToken(layout, enrollment.introductionToken);
  const current = serversOf(layout, enrollment);
  // The agent learns the other servers from any one, but cannot find a region that has been rebuilt elsewhere.
  if (!current.some((server) => settings.servers.includes(server))) {
    host.warn(
      `If the agent finds no server, set "servers" in ${layout.config} to ${current.join(', ')}, and restart it.`,
    );
  }
  const isExpired = needsCertificate(client, host);
  if (!isExpired && isSignedBy(client, enrollment.ca)) return false;
  writeTrustedCas(layout, enrollment.ca);
  writeCertificate(layout, enrollment.certificate);
  host.print(`Replaced the ${isExpired ? 'expired certificate' : 'certificate of the previous CA'}.`);
  return true;
}

function otherPool({ layout, settings }: Installation, enrollment: Enrollment | undefined): readonly Problem[] {
  if (enrollment?.introductionToken === undefined || enrollment.nodePool === settings.nodePool) return [];
  return [
    {
      cause: `The token is for the node pool ${enrollment.nodePool}, and this machine has ${printable(settings.nodePool)}.`,
      remedy: `Set node_pool in ${layout.config} and stop the agent, or create a token with another -node-pool.`,
    },
  ];
}

const serversOf = ({ role }: Layout, { servers }: Enrollment): readonly string[] =>
  servers.map(({ rpc, gossip }) => formatEndpoint(role === 'server' ? gossip : rpc));
