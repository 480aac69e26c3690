import { sleep } from '@steppe/runtime';
import { startProgram } from '@steppe/runtime/internal';
import { once } from 'node:events';
import { closeSync, constants, existsSync, openSync, realpathSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { failure, systemCode } from '../errors.js';
import { agentEnvironment } from '../plan/agent-environment.js';
import type { Layout } from '../plan/layout.js';
import { readIfPresent } from './files.js';
import { findProcessesIn, startOf, writesTo } from './processes.js';
import type { SetupHost } from './setup-host.js';

const STOP_TIMEOUT_MS = 60_000;
const POLL_MS = 50;
/** The process writes its own ID, so that no agent runs without a pid file if its parent is killed. */
const WITH_PID_FILE = 'echo $$ >"$0" && exec "$@"';

/** The process ID of the agent that runs in the background, if one does. */
export function readBackgroundPid({ pid: file, dataDir }: Layout): number | undefined {
  const pid = Number(readIfPresent(file));
  return Number.isInteger(pid) && pid > 1 && writesTo(pid, join(realpathSync(dataDir), 'agent.log')) ? pid : undefined;
}

const findHelpers = ({ dataDir }: Layout, title: string): readonly number[] =>
  existsSync(dataDir) ? findProcessesIn(realpathSync(dataDir), title) : [];

export const findEtcdSupervisors = (layout: Layout): readonly number[] => findHelpers(layout, 'steppe-etcd-keeper');

/** Helper processes outlive the agent and its last task for a while. */
export async function stopClientHelpers(layout: Layout, host: SetupHost): Promise<void> {
  const helpers = ['steppe-name-server', 'steppe-task-supervisor'].flatMap((title) => findHelpers(layout, title));
  await Promise.all(helpers.map((pid) => stopProcess(pid, host, 'SIGKILL')));
}

/** Starts an agent that outlives this process and its terminal. */
export async function startBackground(layout: Layout, host: SetupHost): Promise<void> {
  const { O_WRONLY, O_APPEND, O_CREAT, O_NOFOLLOW } = constants;
  const log = openSync(layout.log, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW, 0o600);
  const { env, droppedSettings } = agentEnvironment(host.environment);
  if (droppedSettings.length > 0) {
    host.warn(
      `The agent does not get ${droppedSettings.join(', ')} from this shell. If it needs them, configure it in ${layout.config}, or start it yourself.`,
    );
  }
  rmSync(layout.pid, { force: true });
  const command = ['-c', WITH_PID_FILE, layout.pid, ...host.agent, `-config=${layout.config}`];
  const agent = startProgram('/bin/sh', command, {
    cwd: '/',
    env,
    detached: true,
    stdio: ['ignore', log, log],
    keepsOomProtection: true,
  });
  closeSync(log);
  await once(agent, 'spawn');
  agent.unref();
  while (agent.exitCode === null && agent.signalCode === null && readBackgroundPid(layout) === undefined) {
    await sleep(host.clock, POLL_MS);
  }
}

/** Leaves the etcd member running, so that the region keeps its vote. */
export async function restartBackground(layout: Layout, host: SetupHost): Promise<void> {
  const agent = readBackgroundPid(layout);
  if (agent !== undefined) await stopProcess(agent, host);
  await startBackground(layout, host);
}

export function reloadBackground(layout: Layout): void {
  const pid = readBackgroundPid(layout);
  if (pid !== undefined) signal(pid, 'SIGHUP');
}

/** Stops the agent and its etcd member, whose files the user of a unit could not open. Tasks keep running. */
export async function stopBackground(layout: Layout, host: SetupHost): Promise<void> {
  const agent = readBackgroundPid(layout);
  if (agent !== undefined) {
    await stopProcess(agent, host);
    host.print('Stopped the agent in the background.');
  }
  await Promise.all(findEtcdSupervisors(layout).map((pid) => stopProcess(pid, host)));
  rmSync(layout.pid, { force: true });
}

async function stopProcess(pid: number, { clock }: SetupHost, name: NodeJS.Signals = 'SIGINT'): Promise<void> {
  const deadline = clock.monotonic() + STOP_TIMEOUT_MS;
  signal(pid, name);
  while (startOf(pid) !== undefined) {
    if (clock.monotonic() > deadline) throw failure(`Process ${pid} does not stop. End it, and repeat this command.`);
    await sleep(clock, POLL_MS);
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if (systemCode(error) !== 'ESRCH') throw error;
  }
}
