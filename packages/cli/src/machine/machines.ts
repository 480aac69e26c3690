import type { FlagTable, FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { isYes } from '../shared/confirm.js';
import { Questions } from '../shared/questions.js';
import { readFacts, type MachineFacts } from './machine-facts.js';
import { RemoteShell } from './remote-shell.js';

export const SSH_FLAGS = {
  'dry-run': { kind: 'bool', usage: 'only print what would change' },
  'ssh-option': { kind: 'strings', usage: 'option for ssh, such as IdentityFile=key.pem; may be repeated' },
  yes: { kind: 'bool', usage: 'do not ask for confirmation in a terminal' },
} as const satisfies FlagTable;

/** A machine on which this command has a root shell. */
export interface Machine {
  readonly destination: string;
  readonly shell: RemoteShell;
  /** The address of the SSH connection on the machine's side. */
  readonly address: string;
  readonly facts: MachineFacts;
}

export interface Plan {
  readonly text: string;
  readonly apply: () => Promise<void>;
}

/** A change together with its description, so that a plan cannot do anything that it has not printed. */
export interface Step {
  /** The description, which completes the sentence "This will …". */
  readonly text: string;
  readonly run: () => Promise<void>;
}

interface Session {
  readonly flags: FlagValues<typeof SSH_FLAGS>;
  readonly io: CliIo;
  /** If this is set, a failed login is reported to it and that machine is skipped. Otherwise the error is thrown. */
  readonly onUnreachable?: (destination: string, error: unknown) => void;
}

export function planOf(title: string, given: readonly (Step | false)[]): Plan {
  const steps = given.filter((step) => step !== false);
  return {
    text: [title, ...steps.map(({ text }) => text)].join('\n  - '),
    apply: async () => {
      for (const { run } of steps) await run();
    },
  };
}

/** Logs in to all machines, prints the plan for them, and applies it if the user agrees. @returns the exit code */
export function changeMachines(
  destinations: readonly string[],
  session: Session,
  makePlan: (machines: readonly [Machine, ...Machine[]]) => Promise<Plan>,
): Promise<number> {
  return withMachines(destinations, session, async ([first, ...others], questions) => {
    if (first !== undefined) await runPlan(await makePlan([first, ...others]), session, questions);
    return 0;
  });
}

/** Keeps a root shell on each machine while a function runs. */
export async function withMachines<T>(
  destinations: readonly string[],
  { flags, io, onUnreachable }: Session,
  use: (machines: readonly Machine[], questions: Questions) => Promise<T>,
): Promise<T> {
  const questions = new Questions(io);
  const addresses = new Map<RemoteShell, string>();
  try {
    // All logins come first: once this process reads the terminal, it would take the answers that are meant for ssh.
    for (const destination of destinations) {
      const shell = new RemoteShell(destination, flags['ssh-option'] ?? [], io.environment);
      try {
        addresses.set(shell, await shell.open());
      } catch (error) {
        if (onUnreachable === undefined) throw error;
        onUnreachable(destination, error);
      }
    }
    const machines: Machine[] = [];
    for (const [shell, address] of addresses) {
      const { destination } = shell;
      await shell.becomeRoot((isRetry) => askPassword(destination, isRetry, questions, io));
      machines.push({ destination, shell, address, facts: await readFacts(shell) });
    }
    return await use(machines, questions);
  } finally {
    for (const shell of addresses.keys()) shell.close();
    await questions.close();
  }
}

/** Prints a plan, and applies it unless this is a dry run or the user declines. */
export async function runPlan(plan: Plan, { flags, io }: Session, questions: Questions): Promise<void> {
  io.writeOut(`${plan.text}\n`);
  if (flags['dry-run'] === true) return;
  if (io.isInputTerminal === true && flags.yes !== true && !isYes(await questions.ask('Continue? [y/N] ')))
    throw new Error('Cancelled.');
  await plan.apply();
}

/**
 * Gets the sudo password for a machine. An answer is never reused, because one machine must not learn another's
 * password.
 */
async function askPassword(destination: string, isRetry: boolean, questions: Questions, io: CliIo): Promise<string> {
  const [given = ''] = (io.environment['STEPPE_SUDO_PASSWORD'] ?? '').split(/[\r\n]/);
  if (given !== '' && isRetry) throw new Error(`sudo on ${destination} has refused STEPPE_SUDO_PASSWORD.`);
  if (given !== '') return given;
  if (io.terminal === undefined)
    throw new Error(`sudo on ${destination} needs a password. Use a terminal, or set STEPPE_SUDO_PASSWORD.`);
  const typed = await questions.askSecret(
    `${isRetry ? 'That was refused. ' : ''}Password for sudo on ${destination}: `,
  );
  if (typed === undefined) throw new Error('Cancelled.');
  return typed;
}
