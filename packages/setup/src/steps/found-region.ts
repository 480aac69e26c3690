import { createKey } from '@steppe/certificates';
import { privateAddress } from '@steppe/values/internal';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { InitFlags } from '../commands/flags.js';
import { problemsOf, refusal, refuseIfAny, type Problem } from '../errors.js';
import { createFile, isPresent, readIfPresent, rewriteFile } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { CLOCK_REMEDY, implausibleClock } from '../plan/clock.js';
import { withoutFounding } from '../plan/configuration.js';
import type { Layout } from '../plan/layout.js';
import { settingsOf, type Settings } from '../plan/settings.js';
import { keysFrom, settingsFrom, type Backup } from '../restore/backup.js';
import { reserveBootstrap } from './acl-bootstrap.js';
import { readAgentData } from './agent-data.js';
import { generateKeys, issueLocally, randomKey, readBackupKeys, type FoundingKeys } from './founding-keys.js';
import { createInstallation, readInstallation, type Installation } from './installation.js';
import { checkLocalClient } from './local-client.js';
import { LEAVE_FIRST, otherRoleProblems, pinsOf } from './membership.js';
import { reconcile } from './reconcile.js';
import { moveLocalClient } from './resume.js';
import { startAgent } from './start-agent.js';
import { surveyMachine, type Survey } from './survey.js';

/** Sets up the first server of a region, or finishes that, and starts it. The caller holds the lock. */
export async function foundRegion(
  layout: Layout,
  flags: InitFlags,
  host: SetupHost,
  backup?: Backup,
): Promise<Installation> {
  const earlier = readInstallation(layout, host);
  if (earlier?.settings.isFirst === false) {
    throw refusal({
      cause: 'This machine has joined a cluster, so it cannot found one.',
      remedy: `\`steppe start\` starts its agent. ${LEAVE_FIRST}`,
    });
  }
  const dnsNamespaces = earlier?.settings.dnsNamespaces ?? ['default'];
  const wanted = { ...founderSettings(flags, host), dnsNamespaces, ...(backup && settingsFrom(backup, flags)) };
  const survey = await surveyMachine({ layout, flags, earlier, wanted }, host);
  const given = backup ? { keys: keysFrom(backup), problems: [] } : readGivenKeys(flags, earlier, host);
  const pins = backup ? undefined : pinsOf(given.keys?.ca ?? '');
  const newcomer = { layout, dir: flags.dir, httpPort: wanted.httpPort, pins };
  refuseIfAny([
    ...(earlier === undefined ? otherRoleProblems(newcomer, host) : []),
    ...survey.problems,
    ...implausibleClock(host.clock.now()),
    ...given.problems,
    ...(flags.client === true ? await checkLocalClient(flags, survey.settings, host) : []),
  ]);

  const server = earlier ?? (await createServer({ layout, survey, keys: given.keys }, host));
  if (earlier !== undefined) host.print(`This machine is already set up, as the server ${earlier.settings.name}.`);
  const { installation, facts } = await reconcile(
    { earlier: server, survey: earlier ? survey : { ...survey, settings: server.settings } },
    host,
  );
  refoundIfEmpty(installation, host);
  reserveBootstrap(layout, readIfPresent(layout.pendingToken));
  await startAgent(installation, facts, host);
  await moveLocalClient({ from: server, to: installation, flags }, host);
  if (survey.wantsStart && isPresent(layout.pendingToken)) forbidFounding(layout);
  return installation;
}

export const founderSettings = (flags: InitFlags, host: SetupHost): Settings => ({
  ...settingsOf(flags, { name: host.hostName, address: privateAddress(host.interfaces) ?? '' }),
  isFirst: true,
});

async function createServer(
  { layout, survey, keys: given }: { layout: Layout; survey: Survey; keys: FoundingKeys | undefined },
  host: SetupHost,
): Promise<Installation> {
  const settings = { ...survey.settings, gossipKey: survey.settings.gossipKey || randomKey() };
  const synchronized = await host.run('timedatectl', 'show', '--property=NTPSynchronized', '--value');
  if (synchronized.output === 'no')
    host.warn(`Certificates depend on the time, and no service keeps it. ${CLOCK_REMEDY}`);
  host.print(
    `Founding the region ${settings.region} as the server ${settings.name}, with the address ${settings.address}.`,
  );
  const [key, nowMs] = [createKey(), host.clock.now()];
  const keys = given ?? (await generateKeys(nowMs));
  const certificate = await issueLocally(
    { role: 'server', settings, key },
    { certificate: keys.ca, key: keys.caKey },
    nowMs,
  );
  return createInstallation({ layout, settings, certificate }, { ...keys, key });
}

function readGivenKeys(
  { 'keys-from': directory }: InitFlags,
  earlier: Installation | undefined,
  { clock }: SetupHost,
): { readonly keys?: FoundingKeys; readonly problems: readonly Problem[] } {
  if (directory === undefined) return { problems: [] };
  try {
    const keys = readBackupKeys(directory, clock.now());
    if (earlier === undefined || readIfPresent(earlier.layout.stateSecret)?.trim() === keys.stateSecret.trim())
      return { keys, problems: [] };
    const remedy = `Leave out -keys-from. ${LEAVE_FIRST}`;
    return {
      problems: [{ cause: `This machine was set up with another state secret than that in ${directory}.`, remedy }],
    };
  } catch (error) {
    return { problems: problemsOf(error) };
  }
}

/** Without its data, a single server starts only if the bootstrap of its ACLs is reserved again. */
function refoundIfEmpty({ layout, settings }: Installation, host: SetupHost): void {
  if (!settings.isSingle || isPresent(layout.pendingToken)) return;
  const { id, lostDatabase } = readAgentData(layout, host);
  if (id !== undefined && lostDatabase === undefined) return;
  host.warn(`${layout.dataDir} has no state, so the region starts empty.`);
  createFile(layout.pendingToken, readIfPresent(layout.token) ?? `${randomUUID()}\n`, 0o600);
}

function forbidFounding({ config }: Layout): void {
  rewriteFile(config, withoutFounding(readFileSync(config, 'utf8')));
}
