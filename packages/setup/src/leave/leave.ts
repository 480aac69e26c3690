import type { LeaveOutcome } from '@steppe/domain/schema/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { join } from 'node:path';
import { printable } from '../cluster/agent-api.js';
import { parseServers } from '../connection/saved-connection.js';
import { failure, refusal, refuseIfAny } from '../errors.js';
import { stopClientHelpers } from '../machine/background.js';
import { isPresent, readIfPresent } from '../machine/files.js';
import { withLock } from '../machine/lock.js';
import { checkDirectoryTrust } from '../machine/ownership.js';
import type { SetupHost } from '../machine/setup-host.js';
import { disableUnits } from '../machine/systemd.js';
import { commandLine, evictionRemedy, invocationOf, isRemote, type Invocation } from '../plan/advice.js';
import { layoutOf } from '../plan/layout.js';
import { durationMs } from '../plan/settings.js';
import { readAgentData } from '../steps/agent-data.js';
import type { Installation } from '../steps/installation.js';
import { findInstallations, findRunner, requireInstallations, stopAgent } from '../steps/local-agents.js';
import { askAgent, isEvicted, recordLastServer } from './ask-agent.js';
import { deleteData, findCsiMounts, listData, uninstall, type NodeCleanup } from './uninstall.js';

export const LEAVE_COMMAND = {
  flags: {
    dir: { kind: 'string', value: 'directory', usage: 'the directory that init or join was given' },
    role: {
      kind: 'string',
      oneOf: ['client', 'server'],
      usage: 'only the client or the server of a machine that has both',
    },
    deadline: {
      kind: 'string',
      value: 'duration',
      usage: 'time for allocations to move, after which they are stopped; default 1h',
    },
    uninstall: { kind: 'bool', usage: 'also remove units, mounts, networks, firewall rules and cgroups' },
    'delete-data': { kind: 'bool', usage: 'uninstall, and delete the configuration, keys, state and dynamic volumes' },
    'last-server': { kind: 'bool', usage: 'leave even as the last server, which stops the region' },
    force: { kind: 'bool', usage: 'continue if the agent is stopped, or cannot reach its region' },
  },
  takes: '',
  help: 'Takes this machine out of its cluster: drains its client, removes its server without losing the quorum, and stops their agents until the next `start` or `join`. Can be repeated.',
} as const satisfies { flags: FlagTable; takes: string; help: string };

type LeaveFlags = FlagValues<typeof LEAVE_COMMAND.flags>;

const AFTER_FORCE = {
  server: 'The region may still count its vote. Run `steppe server force-leave` with its name on another server.',
  client:
    'Its tasks are stopped without a drain. The region replaces them when the node is down, unless their disconnect block says otherwise.',
};

/** `steppe leave`. @throws SETUP_REFUSED, SETUP_FAILED */
export async function leaveCluster(flags: LeaveFlags, host: SetupHost & NodeCleanup): Promise<void> {
  const { deadline = '1h', 'delete-data': deletes = false } = flags;
  if (!(durationMs(deadline) >= 0)) {
    throw refusal({ cause: `-deadline cannot be "${deadline}".`, remedy: 'Pass a duration such as 10m, or 0s.' });
  }
  const layout = layoutOf('client', flags.dir, host);
  const { configDir } = layout;
  refuseIfAny(checkDirectoryTrust(configDir, host));
  await withLock(configDir, host.clock, async () => {
    const isChosen = (agent: Installation): boolean => (flags.role ?? agent.layout.role) === agent.layout.role;
    if (deletes && !findInstallations(flags.dir, host).some(isChosen)) {
      host.warn(
        `Nothing was deleted: ${configDir} has no ${flags.role ?? 'agent'}. One in another place needs its user and its -dir.`,
      );
      return;
    }
    // The client goes first, because its drain may need the server beside it.
    const agents = requireInstallations(flags.dir, host).filter(isChosen).toReversed();
    if (agents.length === 0) throw refusal({ cause: `${configDir} has no ${flags.role}.`, remedy: 'Leave out -role.' });
    const server = agents.find((agent) => agent.layout.role === 'server');
    const isLast = server !== undefined && (await checkServer(server, flags, host));
    const outcomes: LeaveOutcome[] = [];
    // The allocations of a region that stops may have nowhere to move.
    for (const agent of agents)
      outcomes.push(await leave(agent, { ...flags, deadline: flags.deadline ?? (isLast ? '0s' : deadline) }, host));
    const kept: string[] = [];
    try {
      for (const agent of agents) {
        if (flags.uninstall === true || deletes) kept.push(...(await uninstall(agent, host)));
        kept.push(...(deletes ? await deleteData(agent, host) : await listData(agent, host)));
      }
    } finally {
      // Also after a failure, because a repetition no longer knows the agents that are deleted by then.
      if (kept.length > 0) host.print(`\nKept:\n${kept.map((line) => `  ${line}`).join('\n')}`);
    }
    // `machine remove` prints its own advice, after it has revoked the machine's access.
    if (!deletes && !isRemote(host)) host.print(`\n${describeNextSteps(outcomes, flags, invocationOf(layout, host))}`);
  });
}

function describeNextSteps(outcomes: readonly LeaveOutcome[], { role }: LeaveFlags, invocation: Invocation): string {
  if (outcomes.some(isEvicted)) return `The client can only return as a new node. ${evictionRemedy(invocation)}`;
  const isForced = outcomes.some(({ status }) => status === 'failed');
  const isLast = outcomes.some(({ status }) => status === 'last');
  const start = commandLine(invocation, 'start');
  const erase = commandLine(
    invocation,
    `leave${role === undefined ? '' : ` -role=${role}`}${isForced ? ' -force' : ''}${isLast ? ' -last-server' : ''} -delete-data`,
  );
  return `\`${start}\` brings this ${role ?? 'machine'} back${isForced ? ', if its region still admits it' : ''}. \`${erase}\` deletes its state and dynamic host volumes.`;
}

/** Refuses before a client beside it is drained. @returns whether it is the last server */
async function checkServer(server: Installation, flags: LeaveFlags, host: SetupHost): Promise<boolean> {
  const outcome = await askAgent(server, { isDryRun: true, deadlineMs: 0 }, host);
  requireConsent(server, outcome, flags);
  return outcome.status === 'last';
}

async function leave(
  agent: Installation,
  flags: LeaveFlags & { readonly deadline: string },
  host: SetupHost & NodeCleanup,
): Promise<LeaveOutcome> {
  const { layout, settings } = agent;
  const { role } = layout;
  if ((await findRunner(agent, host)) !== undefined) {
    host.print(
      role === 'server'
        ? `Removing the server ${settings.name} ...`
        : `Draining the client ${settings.name}, with -deadline=${flags.deadline}. You can interrupt this, and repeat it with another one ...`,
    );
  }
  const outcome = await askAgent(agent, { isDryRun: false, deadlineMs: durationMs(flags.deadline) }, host);
  requireConsent(agent, outcome, flags);
  if (isEvicted(outcome)) host.print(`The client ${settings.name} was evicted, so its tasks stop without a drain.`);
  else if (outcome.status === 'failed') host.warn(`${describeFailure(agent, outcome)} ${AFTER_FORCE[role]}`);
  if (outcome.status === 'last') recordLastServer(agent, host);
  await disableUnits(layout, host);
  await stopAgent(agent, host);
  if (role === 'client') {
    await stopTasks(agent, flags, host);
    await checkCsiMounts(agent, flags, host);
  }
  host.print(`The ${role} ${settings.name} ${outcome.status === 'left' ? 'has left, and stays' : 'stays'} stopped.`);
  return outcome;
}

const describeFailure = ({ layout }: Installation, { reason = '' }: LeaveOutcome): string =>
  `The ${layout.role} has not left its region: ${printable(reason)}.`;

/** @throws unless the outcome or the flags allow stopping the agent */
function requireConsent(agent: Installation, outcome: LeaveOutcome, flags: LeaveFlags): void {
  const { status, reason = '' } = outcome;
  const { role, dataDir } = agent.layout;
  if (status === 'refused') {
    throw failure(
      `The region would have no quorum without this server: ${printable(reason)}.\nWait for those servers, or remove them with \`steppe server force-leave\`. Then repeat this command.`,
    );
  }
  if (status === 'failed' && flags.force !== true && !isEvicted(outcome)) {
    throw failure(
      `${describeFailure(agent, outcome)}\nRemove the cause, and repeat this command. If the region is gone or cannot be reached, add -force.`,
    );
  }
  const knowsOthers = parseServers(readIfPresent(join(dataDir, 'server-urls')) ?? '').length > 1;
  const mayBeLast = role === 'server' && status === 'failed' && flags['delete-data'] === true && !knowsOthers;
  if ((status === 'last' || mayBeLast) && flags['last-server'] !== true) {
    throw failure(
      `This ${mayBeLast ? 'may be' : 'is'} the last server of its region, with the only copy of its state.\nTo stop the region, let its clients leave, run \`steppe backup\`, and pass -last-server.`,
    );
  }
}

export async function stopTasks({ layout }: Installation, { force }: LeaveFlags, host: SetupHost): Promise<void> {
  if (isPresent(layout.config) && readAgentData(layout, host).id !== undefined) {
    const { isOk, output } = await host.run(...host.agent, `-config=${layout.config}`, '-stop-tasks');
    const problem = `Some tasks may still be running: ${printable(output.split('\n').slice(-3).join(' '))}`;
    if (!isOk && force !== true) throw failure(`${problem}\nRemove the cause and repeat this command, or add -force.`);
    if (!isOk) host.warn(problem);
  }
  await stopClientHelpers(layout, host);
}

async function checkCsiMounts(
  agent: Installation,
  { force }: LeaveFlags,
  host: SetupHost & NodeCleanup,
): Promise<void> {
  const mounts = await findCsiMounts(agent, host);
  if (mounts.length === 0) return;
  const problem = [
    'The client has stopped, but CSI volumes are still mounted:',
    ...mounts.map((path) => `  ${path}`),
    'Unmount them with `umount` now: other nodes can get these volumes, and deleting these directories would delete their data.',
  ].join('\n');
  if (force !== true) throw failure(`${problem}\nThen repeat this command, or add -force.`);
  host.warn(problem);
}
