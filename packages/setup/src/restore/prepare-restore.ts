import { callAgent } from '../cluster/agent-api.js';
import type { InitFlags } from '../commands/flags.js';
import { updateConnection } from '../connection/save-connection.js';
import { refusal, refuseIfAny, type Problem } from '../errors.js';
import { isPresent, readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import type { Layout } from '../plan/layout.js';
import type { Settings } from '../plan/settings.js';
import { readAgentData } from '../steps/agent-data.js';
import { founderSettings } from '../steps/found-region.js';
import { ownApi, readInstallation, readTrustedCas, type Installation } from '../steps/installation.js';
import { findRunner } from '../steps/local-agents.js';
import { checkLocalClient } from '../steps/local-client.js';
import { otherRoleProblems } from '../steps/membership.js';
import { urlOf } from '../steps/reconcile.js';
import { retireAgent } from '../steps/retire.js';
import { checkReplacement } from '../steps/survey.js';
import { settingsFrom, type Backup } from './backup.js';

const CSI_WARNING =
  'The backup has CSI volumes. If the original region still runs, give this one no client that can reach their storage system: the real nodes count as down here, so a controller would detach their volumes.';

/**
 * Makes sure that `init` finds no server on this machine, or the one that it has set up from this backup.
 * @returns whether it has moved a server's files aside
 * @throws SETUP_REFUSED, SETUP_FAILED
 */
export async function prepareRestore(
  { layout, flags, backup }: { layout: Layout; flags: InitFlags; backup: Backup | undefined },
  host: SetupHost,
): Promise<boolean> {
  refuseIfAny(backup === undefined ? checkPlainInit(layout, flags) : conflictsOf(backup, flags));
  if (backup?.hasCsiVolumes === true) host.warn(CSI_WARNING);
  const earlier = backup && readInstallation(layout, host);
  if (backup === undefined || earlier === undefined || readIfPresent(layout.pendingRestore) === backup.id) return false;
  const hasState = readAgentData(layout, host).id !== undefined;
  if (readIfPresent(layout.restored) === backup.id && hasState) {
    const isInUse = flags.replace !== true || (await hasLeader(earlier, host));
    if (isInUse) {
      host.print('This backup has already been restored here. The region keeps its current state.');
      return false;
    }
  }
  if (!isPresent(layout.pendingRestore) && (await hasLeader(earlier, host))) {
    throw refusal({
      cause: 'This machine is a server of a working region.',
      remedy:
        'To roll that back, use `steppe backup -extract-snapshot` and `steppe operator snapshot restore`. To give it up, stop all its servers, and pass -replace.',
    });
  }
  if (flags.replace !== true) {
    throw refusal({
      cause: `This machine is already the server ${earlier.settings.name}, whose state ${hasState ? 'may be newer than the backup' : 'is missing'}.`,
      remedy: `${hasState ? 'Try `steppe start` and `steppe doctor` first. ' : ''}If its region is lost, pass -replace.`,
    });
  }
  const wanted = { ...founderSettings(flags, host), ...settingsFrom(backup, flags) };
  refuseIfAny([
    ...(await checkReplacement({ layout, flags, earlier, wanted }, host)),
    ...otherRoleProblems({ layout, dir: flags.dir, httpPort: wanted.httpPort, pins: undefined }, host),
    ...(flags.client === true ? await checkLocalClient(flags, wanted, host) : []),
  ]);
  redirectConnection({ earlier, wanted, backup }, host);
  await retireAgent(earlier, host);
  return true;
}

function checkPlainInit(layout: Layout, flags: InitFlags): readonly Problem[] {
  if (isPresent(layout.pendingRestore))
    return [
      { cause: 'The restore of a backup is unfinished.', remedy: 'Repeat `steppe init -restore` with that backup.' },
    ];
  return (['replace', 'passphrase-file', 'repository', 'all-lost'] as const)
    .filter((flag) => flags[flag] !== undefined)
    .map((flag) => ({ cause: `-${flag} is only for a restore.`, remedy: 'Name a backup with -restore.' }));
}

function conflictsOf(
  { keys }: Backup,
  { region = keys.Region, 'keys-from': directory }: InitFlags,
): readonly Problem[] {
  return [
    ...(region === keys.Region
      ? []
      : [{ cause: `The backup is of the region ${keys.Region}.`, remedy: 'Leave out -region.' }]),
    ...(directory === undefined ? [] : [{ cause: 'The backup has its own keys.', remedy: 'Leave out -keys-from.' }]),
  ];
}

/** Only the files of the old server show that a connection with a newer CA is for the region of the backup. */
function redirectConnection(
  { earlier, wanted, backup }: { earlier: Installation; wanted: Settings; backup: Backup },
  host: SetupHost,
): void {
  const { layout, settings } = earlier;
  if (readIfPresent(layout.stateSecret)?.trim() !== backup.keys.StateSecret) return;
  const ca = backup.keys.CA;
  const knownCas = [ca, isPresent(layout.ca) ? readTrustedCas(layout) : ''].join('\n');
  const chain = readIfPresent(layout.certificate) ?? '';
  updateConnection({ formerAddresses: [urlOf(settings)], address: urlOf(wanted), knownCas, chain, ca }, host);
}

async function hasLeader(server: Installation, host: SetupHost): Promise<boolean> {
  if ((await findRunner(server, host)) === undefined) return false;
  const reply = await callAgent(ownApi(server), '/v1/status/leader').catch(() => undefined);
  return reply?.status === 200 && reply.body.trim() !== '""';
}
