import { errorMessage } from '@steppe/values';
import { readdirSync } from 'node:fs';
import type { JoinFlags } from '../commands/flags.js';
import { forgetConnection } from '../connection/save-connection.js';
import { failure, refusal } from '../errors.js';
import { stopTasks } from '../leave/leave.js';
import { isPresent, moveAside, readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { disableUnits, hasUnit } from '../machine/systemd.js';
import type { Installation } from './installation.js';
import { findInstallations, findRunner, stopAgent } from './local-agents.js';
import { urlOf } from './reconcile.js';
import { findAgentProblem, isHeldBack } from './start-agent.js';

/** What `join -new-machine` writes into the file that marks its join as unfinished. */
export const NEW_MACHINE_MARK = 'new-machine\n';

/** Stops an agent, and moves its files aside. The keys are last, because a repeated run recognizes the agent by them. */
export async function retireAgent(agent: Installation, host: SetupHost): Promise<void> {
  const { role, dataDir, config, keysDir } = agent.layout;
  await stopAgent(agent, host);
  if (role === 'client') await stopTasks(agent, { force: true }, host);
  // An empty data directory stays, because it may be a mount point.
  const hasData = isPresent(dataDir) && readdirSync(dataDir).some((name) => name !== 'lost+found');
  const nowMs = host.clock.now();
  for (const path of [...(hasData ? [dataDir] : []), config, keysDir].filter(isPresent)) {
    try {
      host.print(`Moved ${path} to ${moveAside(path, nowMs)}.`);
    } catch (error) {
      throw failure(`${path} cannot be moved: ${errorMessage(error)}\nMove its content away, and repeat this command.`);
    }
  }
}

/** The agents that `join -new-machine` retires. @throws SETUP_REFUSED */
export async function findInherited(flags: JoinFlags, host: SetupHost): Promise<readonly Installation[]> {
  const agents = findInstallations(flags.dir, host).toReversed();
  const inherited: Installation[] = [];
  for (const agent of agents) {
    const isRunning = (await findRunner(agent, host)) !== undefined;
    // This command finishes its own join, unless that was copied too.
    const isOwn = readIfPresent(agent.layout.pendingJoin) === NEW_MACHINE_MARK;
    if (isOwn && !(isRunning && (await isHeldBack(agent)))) continue;
    inherited.push(agent);
    if (!isRunning) continue;
    if ((await findAgentProblem(agent, undefined, host)) !== undefined) continue;
    throw refusal({
      cause: `This machine works as the ${agent.layout.role} ${agent.settings.name}, so its region does not take it for a copy.`,
      remedy: 'Leave out -new-machine. If it is a copy all the same, stop its agent first.',
    });
  }
  return inherited;
}

/**
 * Tells the region nothing, because that would affect the original.
 * @returns the flags for the new agent
 * @throws SETUP_FAILED
 */
export async function retireCopy(
  inherited: readonly Installation[],
  flags: JoinFlags,
  host: SetupHost,
): Promise<JoinFlags> {
  const hasUnits = inherited.some(({ layout }) => hasUnit(layout));
  for (const agent of inherited) {
    const { layout, settings } = agent;
    host.print(
      `Stopping this copy of the ${layout.role} ${settings.name}${layout.role === 'client' ? ', and its tasks' : ''}.`,
    );
    await disableUnits(layout, host);
    // Its token would be sent to the new agent, which may be a client.
    for (const aside of forgetConnection(urlOf(settings), host, (file) => moveAside(file, host.clock.now())))
      host.print(`Moved the saved connection, which has a token, to ${aside}.`);
    await retireAgent(agent, host);
  }
  const owner = inherited.some(({ layout }) => layout.role === 'server') ? 'whole region' : 'original';
  host.warn(`The moved files have the keys and secrets of the ${owner}. Take what you need, and delete them.`);
  return hasUnits ? { systemd: true, ...flags } : flags;
}
