import { refuseIfAny, type Problem } from '../errors.js';
import { isPresent } from '../machine/files.js';
import { withLock } from '../machine/lock.js';
import { checkDirectoryTrust } from '../machine/ownership.js';
import type { SetupHost } from '../machine/setup-host.js';
import { layoutOf } from '../plan/layout.js';
import type { UpgradeOptions } from '../plan/start-plan.js';
import { readAgentData } from '../steps/agent-data.js';
import { finishJoin } from '../steps/finish-join.js';
import type { Installation } from '../steps/installation.js';
import { requireInstallations } from '../steps/local-agents.js';
import { resume } from '../steps/resume.js';
import type { StartFlags } from './flags.js';

/** `steppe start`, and with options for that `steppe upgrade`. @throws SETUP_REFUSED, SETUP_FAILED */
export async function startMachine(flags: StartFlags, host: SetupHost, upgrade?: UpgradeOptions): Promise<void> {
  const { configDir } = layoutOf('client', flags.dir, host);
  refuseIfAny(checkDirectoryTrust(configDir, host));
  await withLock(configDir, host.clock, async () => {
    const found = requireInstallations(flags.dir, host);
    // The worker cannot run a server, but can run the client beside one.
    const agents = host.findEtcd === undefined ? found.slice(-1) : found;
    refuseIfAny(agents.flatMap((agent) => findObstacle(agent, host) ?? []));
    let server: Installation | undefined;
    for (const agent of agents) {
      server = await resume(agent, { flags, server, upgrade }, host);
      if (isPresent(agent.layout.pendingJoin)) finishJoin(server, host);
    }
  });
}

function findObstacle({ layout, settings }: Installation, host: SetupHost): Problem | undefined {
  const { id, directory, lostDatabase } = readAgentData(layout, host);
  const hasRun = id !== undefined;
  if (layout.role === 'client') {
    if (hasRun || isPresent(layout.introductionToken)) return undefined;
    return {
      cause: `${layout.dataDir} has no node.`,
      remedy: 'Mount its disk. If the data is lost, repeat `steppe join` with a new token.',
    };
  }
  if (host.findEtcd === undefined)
    return { cause: 'This machine is a server, which steppe-worker cannot run.', remedy: 'Run `steppe start`.' };
  if (isPresent(layout.pendingRestore))
    return { cause: '`steppe init -restore` has not finished.', remedy: 'Repeat it, with the same backup.' };
  if (isPresent(layout.pendingToken)) return { cause: '`steppe init` has not finished.', remedy: 'Repeat it.' };
  if (settings.isSingle && lostDatabase !== undefined) {
    return {
      cause: `The database ${lostDatabase} is missing, and this is the only server of its region.`,
      remedy: `Put it back, or add \`-restore=FILE -replace\` to your \`steppe init\`. Or repeat that with its flags for an empty region, and give \`steppe operator snapshot restore\` the newest file of ${directory}/backups, if there is one.`,
    };
  }
  if (hasRun || !settings.isSingle) return undefined;
  return {
    cause: `${layout.dataDir} has no state, and this is the only server of its region.`,
    remedy:
      'Mount its disk. If the data is lost, run `steppe init -restore=FILE -replace`, or repeat `steppe init` for an empty region.',
  };
}
