import { sleep } from '@steppe/runtime';
import { readFileSync } from 'node:fs';
import { renewCertificate } from '../cluster/enroll.js';
import { fetchJoinStatus } from '../cluster/join-status.js';
import type { StartFlags } from '../commands/flags.js';
import { refuseIfAny } from '../errors.js';
import { tryConnection } from '../machine/ports.js';
import type { SetupHost } from '../machine/setup-host.js';
import { parseEndpoint, type Endpoint } from '../plan/endpoint.js';
import { layoutOf } from '../plan/layout.js';
import { hasMoved, hasNewNetwork } from '../plan/relocation.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import type { UpgradeOptions } from '../plan/start-plan.js';
import { readAgentData } from './agent-data.js';
import { answerIn, serverApi, type Contact } from './contact-region.js';
import { ownApi, readInstallation, type Installation } from './installation.js';
import { reconcile } from './reconcile.js';
import { startAgent } from './start-agent.js';
import { surveyMachine, type Survey } from './survey.js';

interface Request {
  readonly flags: StartFlags;
  /** The running server on this machine, which a client follows to a new address. */
  readonly server: Installation | undefined;
  readonly upgrade?: UpgradeOptions | undefined;
}

/** A client that needs longer is back sooner after a restart. */
const RECONNECTION = { polls: 40, pauseMs: 250 };

/** Starts an agent without a join token. The caller holds the lock. @throws SETUP_REFUSED, SETUP_FAILED */
export async function resume(
  earlier: Installation,
  { flags, server, upgrade }: Request,
  host: SetupHost,
): Promise<Installation> {
  const survey = await surveyMachine({ layout: earlier.layout, flags, earlier, wanted: earlier.settings }, host);
  refuseIfAny(survey.problems);
  const [asked] = await findServers(earlier, survey, server);
  if (asked !== undefined && survey.running !== undefined && !hasMoved(earlier.settings, survey.settings))
    await awaitReconnection(earlier, asked, host);
  const contact = asked && (await contactAsNode(earlier, asked, host));
  const { installation, facts } = await reconcile({ earlier, survey, contact }, host);
  await startAgent(installation, { ...facts, upgrade, needsState: true }, host);
  return installation;
}

/** Passes a server's new addresses and `-close-ports` on to the client that shared its address. */
export async function moveLocalClient(
  { from, to, flags }: { from: Installation; to: Installation; flags: { dir?: string; 'no-start'?: boolean } },
  host: SetupHost,
): Promise<void> {
  if (to.layout.role !== 'server' || !hasNewNetwork(from.settings, to.settings) || flags['no-start'] === true) return;
  const client = readInstallation(layoutOf('client', flags.dir, host), host);
  if (client === undefined || hasMoved(client.settings, from.settings)) return;
  const { address, bind, outerAddress, closesPorts } = to.settings;
  const changes = {
    address,
    bind,
    ...(outerAddress !== from.settings.outerAddress && { 'outer-address': outerAddress }),
    ...(closesPorts !== from.settings.closesPorts && { 'close-ports': closesPorts }),
  };
  await resume(client, { flags: changes, server: to }, host);
}

/** The servers that a client asks: the one beside it, or after a move those that can put the new address into its certificate. */
async function findServers(
  { layout, settings }: Installation,
  survey: Survey,
  local: Installation | undefined,
): Promise<readonly Endpoint[]> {
  if (local !== undefined) return [ownApi(local)];
  if (layout.role === 'server' || !hasMoved(settings, survey.settings)) return [];
  const port = DEFAULT_SETTINGS.httpPort;
  const apis = settings.servers.flatMap((text) => parseEndpoint(text, port) ?? []).map(({ host }) => ({ host, port }));
  const attempts = await Promise.all(apis.map(tryConnection));
  return apis.filter((_, at) => attempts[at]?.error === undefined);
}

/** A running client finds a server that has only just started by itself, and then needs no restart. */
async function awaitReconnection(client: Installation, server: Endpoint, host: SetupHost): Promise<void> {
  const { id } = readAgentData(client.layout, host);
  for (let poll = 0; poll < RECONNECTION.polls; poll += 1) {
    const status = answerIn(await fetchJoinStatus(serverApi(client, server), id));
    if (status === undefined || status.problem === '') return;
    await sleep(host.clock, RECONNECTION.pauseMs);
  }
}

async function contactAsNode(client: Installation, server: Endpoint, host: SetupHost): Promise<Contact | undefined> {
  const api = serverApi(client, server);
  const { id, node } = readAgentData(client.layout, host);
  const status = answerIn(await fetchJoinStatus(api, id));
  if (status === undefined) return undefined;
  const issued = await renewCertificate(
    api,
    { node, key: readFileSync(client.layout.key, 'utf8') },
    client.settings.address,
  );
  return { server, status, ...(typeof issued === 'object' && { issued }) };
}
