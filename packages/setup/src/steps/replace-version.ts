import { sleep } from '@steppe/runtime';
import { compareVersionTexts } from '@steppe/values/internal';
import { join } from 'node:path';
import { findQuorumProblem, ONLY_TWO } from '../cluster/quorum.js';
import { parseServers } from '../connection/saved-connection.js';
import { failure } from '../errors.js';
import { restartBackground } from '../machine/background.js';
import { readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { restartUnit, runsOtherNode, unitOf, updateUnits } from '../machine/systemd.js';
import { commandLine, invocationOf, isRemote } from '../plan/advice.js';
import type { PlannedRestart } from '../plan/planned-restart.js';
import type { Runner, UpgradeOptions } from '../plan/start-plan.js';
import { readAgentData } from './agent-data.js';
import { announceRestart } from './announce-restart.js';
import { ownApi, type Installation } from './installation.js';
import { fetchOwnVersion, refuseOutdatedServers } from './running-versions.js';

const DEFAULT_WAIT_MS = 120_000;
const POLL_MS = 1_000;

/**
 * Restarts a running agent if it has another version than this program or, in an upgrade, another Node.js.
 * @returns the announced restart, if the agent is a client
 * @throws SETUP_FAILED
 */
export async function replaceOtherVersion(
  installation: Installation,
  runner: Runner,
  upgrade: UpgradeOptions | undefined,
  host: SetupHost,
): Promise<PlannedRestart | undefined> {
  const { layout, settings } = installation;
  const running = (await fetchOwnVersion(installation)) ?? host.version;
  const { force = false, waitMs = DEFAULT_WAIT_MS } = upgrade ?? {};
  const hasOtherNode = upgrade !== undefined && runner === 'systemd' && (await runsOtherNode(layout, host));
  if (running === host.version && !hasOtherNode) return undefined;
  const differs =
    running === host.version
      ? `The ${layout.role} ${settings.name} runs from another installation of Steppe or Node.js.`
      : `The ${layout.role} ${settings.name} runs version ${running}, and this program is ${host.version}.`;
  const forced = commandLine(invocationOf(layout, host), `${isRemote(host) ? 'machine ' : ''}upgrade -force`);
  if (runner === 'other')
    throw failure(`${differs}\nIt was started by other means: restart it with this program, and repeat this command.`);
  if (!force && compareVersionTexts(running, host.version) > 0)
    throw failure(
      `${differs}\nAn earlier version may not read its data. Install ${running}, or roll back with \`${forced}\`.`,
    );
  if (!force) await refuseOutdatedServers(installation, `The ${layout.role} ${settings.name} was not restarted.`, host);
  host.print(differs);
  if (upgrade === undefined) {
    // `upgrade` skips this check, because it has already made it for all agents of the machine.
    const [node, program] = host.agent;
    const { isOk, output } = await host.run(node, program, 'upgrade', '-check', `-config=${layout.config}`);
    if (!isOk) throw failure(`It was not restarted. ${output}`);
  }
  const problem = force || layout.role === 'client' ? undefined : await awaitQuorum(installation, waitMs, host);
  if (problem !== undefined) {
    const remedy =
      problem === ONLY_TWO ? 'Add a third server first' : 'Repeat this command when the other servers are healthy';
    throw failure(
      `It was not restarted, because the region cannot spare it: ${problem}.\n${remedy}. \`${forced}\` accepts a short outage instead.`,
    );
  }
  await updateUnits(layout, true, host);
  const restart = await announceRestart(installation, host);
  host.print(`Restarting the ${layout.role} ...`);
  await (runner === 'systemd' ? restartUnit : restartBackground)(layout, host);
  return restart;
}

/**
 * Waits until the region can spare a server.
 * @returns the reason why it cannot, if that is still so after `waitMs`
 */
async function awaitQuorum(installation: Installation, waitMs: number, host: SetupHost): Promise<string | undefined> {
  const { layout, settings } = installation;
  if (settings.isSingle) return undefined;
  const deadline = host.clock.monotonic() + waitMs;
  for (let isFirst = true; ; isFirst = false) {
    const urls = parseServers(readIfPresent(join(layout.dataDir, 'server-urls')) ?? '');
    const problem = await findQuorumProblem(ownApi(installation), settings, {
      urls,
      members: readAgentData(layout, host).etcdMembers,
    });
    if (problem === undefined || problem === ONLY_TWO || host.clock.monotonic() >= deadline) return problem;
    if (isFirst) host.print(`  Waiting until the region can spare it: ${problem}`);
    await sleep(host.clock, POLL_MS);
  }
}

/** @throws SETUP_FAILED if the agent, which is healthy, has another version than this program */
export async function requireOwnVersion(installation: Installation, runner: Runner, host: SetupHost): Promise<void> {
  const { layout, settings } = installation;
  const running = await fetchOwnVersion(installation);
  if (running === host.version) return;
  const remedy =
    runner === 'systemd'
      ? `Its unit starts another program: \`systemctl cat ${unitOf(layout)}\` shows which. Install this version there, and repeat this command.`
      : 'Repeat this command.';
  throw failure(
    `The ${layout.role} ${settings.name} runs version ${running ?? 'unknown'}, and this program is ${host.version}.\n${remedy}`,
  );
}
