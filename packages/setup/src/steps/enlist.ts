import { createKey } from '@steppe/certificates';
import type { JoinTokenParts } from '@steppe/certificates/internal';
import { privateAddress } from '@steppe/values/internal';
import { printable } from '../cluster/agent-api.js';
import { enroll, type Admission } from '../cluster/enroll.js';
import { serversOf, type Enrollment } from '../cluster/enrollment-reply.js';
import { fetchJoinStatus } from '../cluster/join-status.js';
import { findUnreachablePorts, requestAdmission } from '../cluster/reachability.js';
import { isAdvertised, withReachableRpc } from '../cluster/server-routes.js';
import { fetchSourceAddress } from '../cluster/source-address.js';
import type { JoinFlags } from '../commands/flags.js';
import { failure, listProblems, problemsOf, refusal, refuseIfAny, type Problem } from '../errors.js';
import { tryConnection } from '../machine/ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import type { Endpoint } from '../plan/endpoint.js';
import type { Layout } from '../plan/layout.js';
import { checkNat } from '../plan/nat.js';
import { hostsOf, invalidSettings, settingsOf, type Settings } from '../plan/settings.js';
import { answerIn, contactRegion, type Contact } from './contact-region.js';
import {
  completeInstallation,
  createInstallation,
  readInstallation,
  readRecordedSettings,
  writeIntroductionToken,
  type Installation,
} from './installation.js';
import { LEAVE_FIRST, otherRoleProblems } from './membership.js';
import { reconcile } from './reconcile.js';
import { moveLocalClient } from './resume.js';
import { findInherited, NEW_MACHINE_MARK, retireCopy } from './retire.js';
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
  const inherited = request.flags['new-machine'] === true ? await findInherited(request.flags, host) : [];
  if (inherited.length > 0) return enlistCopy(inherited, request, host);
  const earlier = readInstallation(request.layout, host);
  return earlier === undefined ? enlistFirstTime(request, host) : enlistAgain(earlier, request, host);
}

async function wantedSettings({ flags, server }: Request, host: SetupHost): Promise<Settings> {
  // The route to the server shows which of the machine's networks is the cluster's.
  const { from: address = privateAddress(host.interfaces) ?? '' } = await tryConnection(server);
  return settingsOf(flags, { name: host.hostName, address });
}

/**
 * Sets up a cloned machine as a new one. It asks the server before it moves any files. An enrollment stores nothing, so
 * it can be repeated.
 */
async function enlistCopy(
  inherited: readonly Installation[],
  request: Request,
  host: SetupHost,
): Promise<Installation> {
  const { server, token } = request;
  const wanted = await wantedSettings(request, host);
  refuseIfAny(invalidSettings(wanted));
  const { ofServer } = await enroll(
    server,
    { token, key: createKey(), name: wanted.name, hosts: hostsOf(wanted) },
    host,
  );
  if (ofServer?.isSingleServer === true) throw refusal(SINGLE_SERVER);
  const flags = await retireCopy(inherited, request.flags, host);
  return enlist({ ...request, flags }, host).catch((error: unknown) => {
    throw failure(
      `The files are moved, but the machine has not joined:\n${listProblems(problemsOf(error))}\nThen repeat this command.`,
    );
  });
}

async function enlistFirstTime(request: Request, host: SetupHost): Promise<Installation> {
  const { layout, flags, server, token } = request;
  const wanted = await wantedSettings(request, host);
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
  await requestAdmission(enrollment, key);
  const { fixed } = enrollment;
  if (fixed.datacenter !== '' && fixed.datacenter !== (flags.datacenter ?? fixed.datacenter)) {
    problems.push({ cause: `The token is for the datacenter ${fixed.datacenter}.`, remedy: 'Leave out -datacenter.' });
  }
  const network = await checkNetwork(request, { settings: survey.settings, enrollment }, host);
  refuseIfAny([...problems, ...network.problems]);

  const { certificate, ca, region, hasAcls, nodePool, ofServer } = enrollment;
  const settings: Settings = {
    ...network.settings,
    region,
    regionId: answerIn(await fetchJoinStatus(enrollment.api, undefined))?.regionId ?? '',
    hasAcls,
    dnsNamespaces: enrollment.dnsNamespaces,
    nodePool,
    nodeClass: fixed.nodeClass || undefined,
    datacenter: flags.datacenter ?? enrollment.datacenter,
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
  const pendingJoin = flags['new-machine'] === true ? NEW_MACHINE_MARK : '';
  const installation = createInstallation({ layout, settings, certificate }, { ca, key, pendingJoin, ...secrets });
  completeInstallation(installation, host);
  if (enrollment.introductionToken !== undefined) writeIntroductionToken(layout, enrollment.introductionToken);
  await startAgent(installation, { ...survey, hasNewCertificate: false, witness: server }, host);
  return installation;
}

/**
 * Probes the routes to the servers.
 * @returns the problems, and the settings with the addresses at which the machine reaches the servers
 */
async function checkNetwork(
  { layout: { role }, flags, server }: Request,
  { settings, enrollment }: { readonly settings: Settings; readonly enrollment: Admission },
  host: SetupHost,
): Promise<{ readonly settings: Settings; readonly problems: readonly Problem[] }> {
  const { api } = enrollment;
  const servers = await withReachableRpc(role, enrollment.servers, server);
  const unadvertisedEndpoint = isAdvertised(server, enrollment.servers) ? undefined : server;
  const innerHosts = enrollment.servers.map(({ rpc, gossip }) => (role === 'server' ? gossip : rpc).host);
  const [closed, innerSource] = await Promise.all([
    findUnreachablePorts(role, { ...enrollment, servers }, host.warn),
    // The inner addresses are asked, because a connection through an outer address or a load balancer does not show
    // which source address the servers see in their own network.
    fetchSourceAddress(
      unadvertisedEndpoint === undefined ? [api] : innerHosts.map((inner) => ({ ...api, host: inner })),
    ),
  ]);
  const verdict = checkNat({
    role,
    settings,
    isAddressGiven: flags.address !== undefined,
    localAddresses: host.interfaces().map(({ address }) => address),
    unadvertisedEndpoint,
    innerHosts,
    lacksRoute: closed.length > 0 && (role === 'server' || servers.some(({ outerRpc }) => outerRpc === undefined)),
    isInside: innerSource !== undefined,
    source: innerSource ?? (await fetchSourceAddress([api])) ?? '',
  });
  if (verdict.warning !== undefined) host.warn(verdict.warning);
  return {
    settings: { ...verdict.settings, servers: serversOf(role, { servers }) },
    problems: verdict.problem === undefined ? closed : [verdict.problem],
  };
}

async function enlistAgain(
  earlier: Installation,
  { flags, server, token }: Request,
  host: SetupHost,
): Promise<Installation> {
  const { layout, settings } = earlier;
  const { from: route } = await tryConnection(server);
  const survey = await surveyMachine({ layout, flags, earlier, wanted: settings, route }, host);
  refuseIfAny(survey.problems);
  // The old and the new address are both sent, because the region may list the server under either, and refuses its
  // name under any other.
  const ipAddresses = [...settings.ipAddresses, survey.settings.address, readRecordedSettings(layout).address];
  const applicant = { ...earlier, settings: { ...settings, ipAddresses } };
  const contact = await contactRegion(applicant, { server, token, trustsRegion: flags['trust-region'] === true }, host);
  refuseIfAny([...tokenMismatches(earlier, contact?.enrollment), ...singleServerProblems(earlier, contact)]);

  host.print(`This machine has already joined, as the ${layout.role} ${settings.name}.`);
  const { installation, facts } = await reconcile({ earlier, survey, contact }, host);
  await startAgent(installation, facts, host);
  await moveLocalClient({ from: earlier, to: installation, flags }, host);
  return installation;
}

function singleServerProblems({ layout, settings }: Installation, contact: Contact | undefined): readonly Problem[] {
  if (contact === undefined || contact.status?.problem === '') return [];
  if (contact.enrollment?.ofServer?.isSingleServer === true) return [SINGLE_SERVER];
  if (!settings.isSingle) return [];
  const cause = `${layout.config} is for the only server of a region, which cannot join others.`;
  return [{ cause, remedy: `\`steppe start\` starts it. ${LEAVE_FIRST}` }];
}

function tokenMismatches({ layout, settings }: Installation, enrollment: Enrollment | undefined): readonly Problem[] {
  if (enrollment?.introductionToken === undefined) return [];
  const values = [
    ['node_pool', enrollment.nodePool, settings.nodePool],
    ['node_class', enrollment.fixed.nodeClass, settings.nodeClass],
    ['datacenter', enrollment.fixed.datacenter, settings.datacenter],
  ] as const;
  return values
    .filter(([, wanted, actual]) => wanted !== '' && wanted !== actual)
    .map(([key, wanted, actual = 'none']) => ({
      cause: `The token is for the ${key.replace('_', ' ')} ${wanted}, and this machine has ${printable(actual)}.`,
      remedy: `Set ${key} in ${layout.config} and stop the agent, or create a token with another -${key.replace('_', '-')}.`,
    }));
}
