import { createKey } from '@steppe/certificates';
import { privateAddress } from '@steppe/values';
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import type { InitFlags } from '../commands/flags.js';
import { problemsOf, refusal, refuseIfAny, type Problem } from '../errors.js';
import { createFile, isPresent, readIfPresent, replaceFile } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { CLOCK_REMEDY, implausibleClock } from '../plan/clock.js';
import { withoutFounding } from '../plan/configuration.js';
import type { Layout } from '../plan/layout.js';
import { settingsOf } from '../plan/settings.js';
import { generateKeys, issueLocally, randomKey, readBackupKeys, type FoundingKeys } from './founding-keys.js';
import {
  completeInstallation,
  createInstallation,
  needsCertificate,
  readInstallation,
  reissueCertificate,
  type Installation,
} from './installation.js';
import { checkLocalClient } from './local-client.js';
import { otherRoleProblems, pinsOf, startOver } from './membership.js';
import { startAgent } from './start-agent.js';
import { surveyMachine, type Survey } from './survey.js';

/** Sets up the first server of a region, or finishes that, and starts it. The caller holds the lock. */
export async function foundRegion(layout: Layout, flags: InitFlags, host: SetupHost): Promise<Installation> {
  const earlier = readInstallation(layout, host);
  if (earlier?.settings.isFirst === false) {
    throw refusal({
      cause: 'This machine has joined a cluster, so it cannot found one.',
      remedy: `Repeat \`steppe join\` to start its agent. ${startOver(layout)}`,
    });
  }
  const defaults = { name: host.hostName, address: privateAddress(host.interfaces) ?? '' };
  const wanted = { ...settingsOf(flags, defaults), isFirst: true };
  const survey = await surveyMachine({ layout, flags, earlier, wanted }, host);
  const backup = readBackup(flags, earlier, host);
  const newcomer = { layout, dir: flags.dir, httpPort: wanted.httpPort, pins: pinsOf(backup.keys?.ca ?? '') };
  refuseIfAny([
    ...(earlier === undefined ? otherRoleProblems(newcomer, host) : []),
    ...survey.problems,
    ...implausibleClock(host.clock.now()),
    ...backup.problems,
    ...(flags.client === true ? await checkLocalClient(flags, survey.settings, host) : []),
  ]);

  const installation = earlier ?? (await createServer({ layout, survey, keys: backup.keys }, host));
  const hasNewCertificate = earlier !== undefined && needsCertificate(earlier, host);
  if (earlier !== undefined) host.print(`This machine is already set up, as the server ${earlier.settings.name}.`);
  completeInstallation(installation, host);
  if (hasNewCertificate) await reissueCertificate(installation, host);
  reserveBootstrap(layout);
  await startAgent(installation, { ...survey, hasNewCertificate }, host);
  if (survey.wantsStart && isPresent(layout.pendingToken)) forbidFounding(layout);
  return installation;
}

async function createServer(
  { layout, survey, keys: given }: { layout: Layout; survey: Survey; keys: FoundingKeys | undefined },
  host: SetupHost,
): Promise<Installation> {
  const settings = { ...survey.settings, gossipKey: randomKey() };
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

function readBackup(
  { 'keys-from': directory }: InitFlags,
  earlier: Installation | undefined,
  { clock }: SetupHost,
): { readonly keys?: FoundingKeys; readonly problems: readonly Problem[] } {
  if (directory === undefined) return { problems: [] };
  try {
    const keys = readBackupKeys(directory, clock.now());
    if (earlier === undefined || readFileSync(earlier.layout.caKey, 'utf8') === keys.caKey)
      return { keys, problems: [] };
    const remedy = startOver(earlier.layout);
    return { problems: [{ cause: `This machine was set up with another CA than that in ${directory}.`, remedy }] };
  } catch (error) {
    return { problems: problemsOf(error) };
  }
}

function reserveBootstrap({ pendingToken, bootstrapDigest }: Layout): void {
  const token = readIfPresent(pendingToken)?.trim().toLowerCase();
  if (token === undefined || isPresent(bootstrapDigest)) return;
  createFile(bootstrapDigest, `${createHash('sha256').update(token).digest('hex')}\n`, 0o644);
}

function forbidFounding({ config }: Layout): void {
  const [text, stats] = [readFileSync(config, 'utf8'), statSync(config)];
  if (withoutFounding(text) !== text) replaceFile(config, withoutFounding(text), stats.mode & 0o777, stats);
}
