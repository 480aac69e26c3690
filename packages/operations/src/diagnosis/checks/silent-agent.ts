import { shellWord } from '@steppe/command-line';
import { commandLine, evictionRemedy } from '@steppe/setup/internal';
import type { InstalledAgent, MachineFacts } from '../facts/machine-facts.js';
import type { Finding } from './check.js';

export const SILENCE_KINDS = ['left', 'evicted', 'unfinished', 'lost-data', 'moved', 'stopped', 'hung'] as const;

/** Describes an agent that still runs because `leave` was interrupted. */
export function leftFinding({ setup }: InstalledAgent, program: MachineFacts['program']): Omit<Finding, 'subject'> {
  const [leave, start] = ['leave', 'start'].map((command) => commandLine({ program, dir: setup?.dir }, command));
  return {
    kind: 'left',
    severity: 'warning',
    cause: 'It has left its region, but still runs',
    remedy: `Stop it with \`${leave}\`, or bring it back with \`${start}\`.`,
  };
}

/** Returns a finding only if the command that sets the agent up was interrupted. */
export function unfinishedFinding(
  { setup }: InstalledAgent,
  program: MachineFacts['program'],
): Omit<Finding, 'subject'> | undefined {
  const command = setup?.unfinished;
  if (command === undefined) return undefined;
  const line = commandLine(
    { program: command === 'join' ? program : 'steppe', dir: setup?.dir },
    command === 'init -restore' ? 'init -restore=FILE' : command,
  );
  return {
    kind: 'unfinished',
    severity: 'critical',
    cause: `The \`${command}\` that sets it up has not finished`,
    remedy: `Repeat \`${line}${command === 'join' ? ' ADDRESS TOKEN' : ''}\`, with the same ${command === 'init -restore' ? 'backup and ' : ''}flags.`,
  };
}

/** Explains why the agent on this machine does not answer. The remedy uses only commands that this machine has. */
export function silenceFinding(
  { role, paths, dataDir, setup, lostAddress, etcdProblem }: InstalledAgent,
  silence: string,
  program: MachineFacts['program'],
): Omit<Finding, 'subject'> {
  const finding = (kind: (typeof SILENCE_KINDS)[number], cause: string, remedy: string): Omit<Finding, 'subject'> => ({
    kind,
    severity: kind === 'left' ? 'warning' : 'critical',
    cause,
    remedy,
  });
  const invocation = { program, dir: setup?.dir };
  const configs = paths.map((path) => `-config=${shellWord(path)}`).join(' ');
  const start =
    setup === undefined
      ? `with its unit, or with \`${program === 'steppe' ? 'steppe agent' : program} ${configs}\``
      : `with \`${commandLine(invocation, 'start')}\``;
  if (setup?.departure === 'evicted')
    return finding('evicted', 'It was evicted, and can only return as a new node', evictionRemedy(invocation));
  if (setup?.departure === 'left') {
    return finding(
      'left',
      'It has left its region, and stays stopped',
      `Bring it back ${start}, or delete its state and dynamic host volumes with \`${commandLine(invocation, 'leave -delete-data')}\`.`,
    );
  }
  if (setup?.hasLostData === true) {
    const rejoin = `get a token with \`steppe join-token create -role=${role}\` on a running server, and run \`${commandLine(invocation, 'join')} ADDRESS TOKEN\` here`;
    const isSingle = etcdProblem === undefined;
    const restore = `restore a backup with \`${commandLine({ ...invocation, program: 'steppe' }, 'init')}${isSingle ? ' -single' : ''} -replace -restore=FILE\`, and any other flags of its setup`;
    const ofServer = isSingle ? restore : `${rejoin}. If no server has its data, ${restore}`;
    return finding(
      'lost-data',
      `Its data directory ${dataDir} is missing or empty`,
      `If its disk is not mounted, mount it. Otherwise ${role === 'server' ? ofServer : rejoin}.`,
    );
  }
  if (lostAddress !== undefined) {
    return finding(
      'moved',
      `Its bind_addr is ${lostAddress}, which this machine does not have`,
      setup === undefined
        ? `Correct bind_addr and advertise, and start it ${start}.`
        : `Give the machine that address again, or move the agent to the new one ${start}.`,
    );
  }
  return silence.endsWith('connection refused')
    ? finding('stopped', 'It is not running', `Start it ${start}.`)
    : finding(
        'hung',
        `It does not answer: ${silence}`,
        `Check that no other program has its port. End the agent, which leaves its tasks running, and start it ${start}.`,
      );
}
