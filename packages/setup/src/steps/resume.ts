import { fetchJoinStatus } from '../cluster/join-status.js';
import type { StartFlags } from '../commands/flags.js';
import { refuseIfAny } from '../errors.js';
import type { SetupHost } from '../machine/setup-host.js';
import { layoutOf } from '../plan/layout.js';
import { hasMoved } from '../plan/relocation.js';
import { readAgentData } from './agent-data.js';
import { answerIn, serverApi, type Contact } from './contact-region.js';
import { ownApi, readInstallation, type Installation } from './installation.js';
import { reconcile } from './reconcile.js';
import { startAgent } from './start-agent.js';
import { surveyMachine } from './survey.js';

interface Request {
  readonly flags: StartFlags;
  /** The running server on this machine, which a client follows to a new address. */
  readonly server: Installation | undefined;
}

/** Starts an agent without a join token. The caller holds the lock. @throws SETUP_REFUSED, SETUP_FAILED */
export async function resume(
  earlier: Installation,
  { flags, server }: Request,
  host: SetupHost,
): Promise<Installation> {
  const survey = await surveyMachine({ layout: earlier.layout, flags, earlier, wanted: earlier.settings }, host);
  refuseIfAny(survey.problems);
  const contact = server && (await contactLocalServer(earlier, server, host));
  const { installation, facts } = await reconcile({ earlier, survey, contact }, host);
  await startAgent(installation, facts, host);
  return installation;
}

/** After a server has moved, moves the client that shared its address. */
export async function moveLocalClient(
  { from, to, flags }: { from: Installation; to: Installation; flags: { dir?: string; 'no-start'?: boolean } },
  host: SetupHost,
): Promise<void> {
  if (to.layout.role !== 'server' || !hasMoved(from.settings, to.settings) || flags['no-start'] === true) return;
  const client = readInstallation(layoutOf('client', flags.dir, host), host);
  if (client === undefined || hasMoved(client.settings, from.settings)) return;
  await resume(client, { flags: { address: to.settings.address, bind: to.settings.bind }, server: to }, host);
}

async function contactLocalServer(client: Installation, local: Installation, host: SetupHost): Promise<Contact> {
  const server = serverApi(client, ownApi(local));
  return { server, status: answerIn(await fetchJoinStatus(server, readAgentData(client.layout, host).id)) };
}
