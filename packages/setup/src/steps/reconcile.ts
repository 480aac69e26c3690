import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { serversOf } from '../cluster/enrollment-reply.js';
import { withReachableRpc } from '../cluster/server-routes.js';
import { updateConnection } from '../connection/save-connection.js';
import { refuseIfAny, type Problem } from '../errors.js';
import { hasBegunToLeave } from '../leave/ask-agent.js';
import { findEtcdSupervisors } from '../machine/background.js';
import { moveAside, readIfPresent, rewriteFile } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { formatEndpoint } from '../plan/endpoint.js';
import { reconfigured } from '../plan/reconfiguration.js';
import { hasNewNetwork } from '../plan/relocation.js';
import { isWildcard, localAddress, type Settings } from '../plan/settings.js';
import { readAgentData, type AgentData } from './agent-data.js';
import type { Contact } from './contact-region.js';
import {
  completeInstallation,
  readRecordedSettings,
  readTrustedCas,
  updateRecord,
  type Installation,
} from './installation.js';
import { checkMove, findPeersToAwait, awaitAddressRelease } from './move-server.js';
import { refreshCredentials } from './refresh-credentials.js';
import { fetchOwnVersion, refuseOutdatedAgent } from './running-versions.js';
import { findAgentProblem, isHeldBack, stopForRestart, type AgentStart } from './start-agent.js';
import type { Survey } from './survey.js';

interface Situation {
  readonly earlier: Installation;
  readonly survey: Survey;
  readonly contact?: Contact | undefined;
}

/** The changes that an agent needs to rejoin its region. */
interface Repair {
  readonly settings: Settings;
  /** Whether the agent runs, and its own region sees it. */
  readonly isWorking: boolean;
  /** Whether a server has the etcd data of a region that has since been rebuilt. */
  readonly isSuperseded: boolean;
  readonly hasStaleKeyring: boolean;
  /** Whether the agent runs, and may not find its region without a restart. */
  readonly isStuck: boolean;
  readonly needsRestart: boolean;
}

const KEYRING = 'serf.keyring';

/**
 * Brings the files of an agent in line with its machine and its region. An agent that needs a restart is stopped first,
 * so that an interrupted run cannot leave it running with settings that its files no longer have.
 * @returns the arguments of `startAgent`
 * @throws SETUP_REFUSED, SETUP_FAILED
 */
export async function reconcile(
  situation: Situation,
  host: SetupHost,
): Promise<{ readonly installation: Installation; readonly facts: AgentStart }> {
  const { earlier, survey, contact } = situation;
  if (survey.running !== undefined) refuseOutdatedAgent(earlier, await fetchOwnVersion(earlier));
  const data = readAgentData(earlier.layout, host);
  const repair = await planRepair(situation, data, host);
  refuseIfAny(obstaclesTo(repair, situation));
  const peers = findPeersToAwait(earlier, repair.settings);
  if (peers.length > 0 && survey.running !== undefined) refuseIfAny(await checkMove(earlier, host));
  if (repair.isStuck) host.print(`Restarting the ${earlier.layout.role}, because the region does not see it.`);
  const restart = repair.needsRestart
    ? await stopForRestart(earlier, { ...survey, servers: repair.settings.servers }, host)
    : undefined;
  if (peers.length > 0) await awaitAddressRelease(earlier, peers, host);
  completeInstallation(earlier, host);
  if (repair.isSuperseded) {
    const aside = moveAside(data.directory, host.clock.now());
    host.warn(`The region has been rebuilt, so this server copies its state. Its earlier state is kept in ${aside}.`);
  }
  const installation = { ...earlier, settings: repair.settings };
  writeSettings(situation, repair.settings, host);
  if (repair.hasStaleKeyring) rmSync(join(data.directory, KEYRING), { force: true });
  const hasNewCertificate = await refreshCredentials(installation, contact, host);
  const running = repair.needsRestart ? undefined : survey.running;
  return {
    installation,
    facts: { ...survey, running, hasNewCertificate, restart, ...(contact && { witness: contact.server }) },
  };
}

async function planRepair(situation: Situation, data: AgentData, host: SetupHost): Promise<Repair> {
  const { earlier, survey, contact } = situation;
  const isServer = earlier.layout.role === 'server';
  const status = contact?.status;
  const isMoved = hasNewNetwork(earlier.settings, survey.settings);
  const isWorking = await checkWorking(situation, host);
  const isSuperseded = Boolean(
    data.etcdClusterId && status?.etcdClusterId && data.etcdClusterId !== status.etcdClusterId,
  );
  const [primaryKey] = contact?.enrollment?.ofServer?.gossipKeys ?? [];
  const keyring = readIfPresent(join(data.directory, KEYRING));
  const hasStaleKeyring = primaryKey !== undefined && keyring?.includes(primaryKey) === false;
  const peers = isServer || !isWorking ? await peersOf(situation) : [];
  // An agent learns the other servers from any one. A server needs one even if it works, for when it loses its data.
  const needsPeers = peers.length > 0 && !peers.some((peer) => earlier.settings.servers.includes(peer));
  const settings = {
    ...survey.settings,
    ...(needsPeers && { servers: peers }),
    ...(primaryKey && { gossipKey: primaryKey }),
    ...(status?.regionId && { regionId: status.regionId }),
  };
  // A restart also ends a client's pause between attempts, and applies edits that it has not read.
  const isLostClient = !isServer && status !== undefined && survey.wantsStart && survey.running !== 'other';
  const isStuck = survey.running !== undefined && !isWorking && (needsPeers || isLostClient);
  const hasProcesses = survey.running !== undefined || findEtcdSupervisors(earlier.layout).length > 0;
  const hasOutlivedData = hasProcesses && data.id === undefined;
  const isLeaving = survey.running !== undefined && hasBegunToLeave(data.directory);
  // A held-back clone is restarted, so that it asks again whether the original still runs.
  const isCopy = survey.wantsStart && (survey.running ?? 'other') !== 'other' && (await isHeldBack(earlier));
  const needsRestart = [isCopy, isLeaving, isMoved, isSuperseded, hasStaleKeyring, isStuck, hasOutlivedData].includes(
    true,
  );
  return { settings, isWorking, isSuperseded, hasStaleKeyring, isStuck, needsRestart };
}

async function checkWorking({ earlier, survey, contact }: Situation, host: SetupHost): Promise<boolean> {
  if (survey.running === undefined || contact === undefined) return false;
  if (contact.status?.problem === '') return true;
  if (contact.status !== undefined && earlier.layout.role === 'client') return false;
  return (await findAgentProblem(earlier, undefined, host)) === undefined;
}

/** Lists the other servers in the form that the agent's configuration needs. */
async function peersOf({ earlier, survey, contact }: Situation): Promise<readonly string[]> {
  if (contact === undefined) return [];
  const { role } = earlier.layout;
  const listed = contact.status ?? contact.enrollment;
  if (role === 'client')
    return serversOf(role, { servers: await withReachableRpc(role, listed?.servers ?? [], contact.server) });
  const port = earlier.settings.serfPort;
  const own = new Set([earlier, survey].map(({ settings }) => formatEndpoint({ host: settings.address, port })));
  // Without a leader the port cannot be looked up, but it is usually the same on all servers.
  const all = listed === undefined ? [formatEndpoint({ ...contact.server, port })] : serversOf(role, listed);
  return all.filter((peer) => !own.has(peer));
}

function obstaclesTo(repair: Repair, { survey, contact }: Situation): readonly Problem[] {
  const { running, wantsStart } = survey;
  if (repair.isSuperseded && repair.isWorking) {
    return [
      {
        cause: 'This server has a leader, and the given server belongs to a separate copy of its region.',
        remedy: 'Check the address. If that copy replaces this one, stop the old servers, and repeat this command.',
      },
    ];
  }
  if (repair.isSuperseded && contact?.enrollment === undefined) {
    const cause = 'The given server has another state than this one, and has not accepted the token.';
    return [{ cause, remedy: 'If the region was rebuilt there, create a new token on it.' }];
  }
  if (!repair.needsRestart || running === undefined || (running !== 'other' && wantsStart)) return [];
  const remedy = running === 'other' ? 'It was started by other means, so stop it first.' : 'Leave out -no-start.';
  return [{ cause: 'The agent is running, and needs a restart with other settings.', remedy }];
}

/**
 * Writes the new settings. The record is written last, because a repeated run finds the previous address and servers
 * there.
 */
function writeSettings({ earlier, contact }: Situation, to: Settings, host: SetupHost): void {
  const { layout, settings: from } = earlier;
  const recorded = readRecordedSettings(layout);
  const trusted = readTrustedCas(layout);
  // A client's own CAs may be outdated, and must not replace those of a working connection.
  const ca = contact?.issued?.ca ?? (layout.role === 'server' ? trusted : '');
  const knownCas = [ca, trusted, readFileSync(layout.ca, 'utf8')].join('\n');
  const chain = readIfPresent(layout.certificate) ?? '';
  updateConnection({ formerAddresses: [recorded, from].map(urlOf), address: urlOf(to), knownCas, chain, ca }, host);

  const text = readFileSync(layout.config, 'utf8');
  const obsoleteServers = (contact?.status ?? contact?.enrollment) === undefined ? [] : recorded.servers;
  if (rewriteFile(layout.config, reconfigured(text, { role: layout.role, from, to, obsoleteServers })))
    host.print(`Updated ${layout.config}.`);
  if (from.address !== to.address) {
    host.print(`The address of the ${layout.role} is now ${to.address}, instead of ${from.address}.`);
  }
  // The ports of tasks are on the bind address, or on the advertised address if the bind address is a wildcard.
  if (layout.role === 'client' && (from.bind !== to.bind || (isWildcard(to.bind) && from.address !== to.address)))
    host.warn('Allocations keep their address. Replace those that have ports with `steppe alloc stop`.');
  if (from.outerAddress !== to.outerAddress)
    host.print(
      `The ${layout.role} now has ${to.outerAddress === '' ? 'no outer address' : `the outer address ${to.outerAddress}`}.`,
    );
  const { address, bind, outerAddress, closesPorts, device, gossipKey, regionId } = to;
  const servers = to.servers === from.servers ? recorded.servers : to.servers;
  updateRecord({
    ...earlier,
    settings: { ...recorded, address, bind, outerAddress, closesPorts, device, gossipKey, regionId, servers },
  });
}

export const urlOf = (settings: Settings): string =>
  `https://${formatEndpoint({ host: localAddress(settings), port: settings.httpPort })}`;
