import { shellWord } from '@steppe/command-line';
import type { InstalledAgent, MachineFacts } from '../facts/machine-facts.js';
import type { Finding } from './check.js';

export const SILENCE_KINDS = ['lost-data', 'moved', 'stopped', 'hung'] as const;

/** Why the agent on this machine does not answer, with commands that this machine has. */
export function silenceFinding(
  { role, paths, dataDir, setup, lostAddress, etcdProblem }: InstalledAgent,
  silence: string,
  program: MachineFacts['program'],
): Omit<Finding, 'subject'> {
  const finding = (kind: (typeof SILENCE_KINDS)[number], cause: string, remedy: string): Omit<Finding, 'subject'> => ({
    kind,
    severity: 'critical',
    cause,
    remedy,
  });
  const dir = setup?.dir === undefined ? '' : ` -dir=${shellWord(setup.dir)}`;
  const configs = paths.map((path) => `-config=${shellWord(path)}`).join(' ');
  const start =
    setup === undefined
      ? `with its unit, or with \`${program === 'steppe' ? 'steppe agent' : program} ${configs}\``
      : `with \`${program} start${dir}\``;
  if (setup?.hasLostData === true) {
    const rejoin = `get a token with \`steppe join-token create -role=${role}\` on a running server, and run \`${program} join${dir} ADDRESS TOKEN\` here`;
    const isSingle = etcdProblem === undefined;
    const restore = `restore a backup with \`steppe init${dir}${isSingle ? ' -single' : ''} -replace -restore=FILE\`, and any other flags of its setup`;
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
