import type { VariableInput } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { errorMessage, goQuote, nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { constants } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { tryLock, type HeldLock, type LockSettings } from './held-lock.js';
import { machineMonotonic, type CommandExit } from './lock-guard-program.js';
import { GuardedCommand } from './lock-guard.js';
import { readVariableSpecification, requirePath } from './variable-input.js';

/** The guard compares deadlines with its own reading of this clock. */
const CLOCK: LockSettings['clock'] = {
  monotonic: machineMonotonic,
  setTimer: (ms, callback) => new SystemClock().setTimer(ms, callback),
};

/** The user's first and second interrupt. */
interface Interrupts {
  readonly first: AbortSignal;
  readonly second: AbortSignal;
}

export const varLock = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ttl: {
      kind: 'string',
      value: 'duration',
      usage: 'the lock expires if it is not renewed within twice this duration; default 15s',
    },
    delay: {
      kind: 'string',
      value: 'duration',
      usage: 'how long an expired lock cannot be acquired; default 15s',
    },
    'max-retry': {
      kind: 'int',
      usage: 'maximum number of consecutive failed renewals; default unlimited, until the lock expires',
    },
    'early-return': { kind: 'bool', usage: 'exit if the lock is already held' },
    backoff: {
      kind: 'string',
      value: 'duration',
      usage: 'time between attempts to acquire the lock; default 1.1 times the TTL',
    },
    shell: { kind: 'bool', usage: 'join the arguments and run them in the shell that SHELL names; default true' },
    verbose: { kind: 'bool', usage: 'log progress to standard error' },
  },
  takes: '<variable path, or @<specification>> <command>...',
  hasTrailingCommand: true,
  help: 'Runs a command while holding the lock of a variable, and exits with its exit code. Terminates the command if the lock is lost.',
  run: async ({ flags, args, io }) => {
    const described = args[0]?.startsWith('@') !== true && args[1]?.startsWith('@') === true ? 2 : 1;
    const command = args.slice(described);
    // Nomad's text, although two arguments suffice.
    if (command.length === 0) throw new UsageError(`Not enough arguments (expected >2, got ${args.length})`);
    const { Path = '', Items, Namespace } = await readVariableSpecification(args.slice(0, described), undefined, io);
    const log = (text: string): void => void (flags.verbose === true && io.writeError(`${text}\n`));
    const namespace = flags.namespace ?? Namespace;
    const target = { path: requirePath(Path), namespace };
    const maxRetry = flags['max-retry'] ?? Number.POSITIVE_INFINITY;
    if (maxRetry < 0) throw new UsageError(`-max-retry must not be negative, got ${maxRetry}`);
    const settings = { client: createCommandClient({ flags, io }), clock: CLOCK, target, maxRetry };
    const backoffMs = backoffOf(flags.backoff, flags.ttl);
    if (flags.backoff !== undefined && backoffMs <= 0)
      throw new UsageError(`-backoff must be positive, got ${flags.backoff}`);
    const [first, second] = [new AbortController(), new AbortController()];
    const interrupts = { first: first.signal, second: second.signal };
    const stopListening = io.onInterrupt(() => (first.signal.aborted ? second : first).abort());
    try {
      const lock = {
        ...(flags.ttl === undefined ? {} : { TTL: flags.ttl }),
        ...(flags.delay === undefined ? {} : { LockDelay: flags.delay }),
      };
      const body = { Path, ...(Items === undefined ? {} : { Items }), Lock: lock };
      log(`Locking ${goQuote(Path)}`);
      const waitMs = flags['early-return'] === true ? undefined : backoffMs;
      const held = await withErrorPrefix('Lock error: ', () => acquireLock(settings, body, waitMs, interrupts));
      if (held === undefined) {
        const cause = first.signal.aborted ? 'Interrupted' : 'The lock is already held';
        io.writeError(`${cause}; the command did not run\n`);
        return first.signal.aborted ? 1 : 0;
      }
      const lost = await held.confirm(first.signal);
      if (lost !== undefined) {
        reportLoss(lost, io);
        return 1;
      }
      if (first.signal.aborted) {
        io.writeError('Interrupted; the command did not run\n');
        await held.release();
        return 1;
      }
      log(`Variable locked, running ${command.join(' ')}`);
      return await runHolding(held, flags.shell === false ? command : inShell(command, io), interrupts, io);
    } finally {
      stopListening();
    }
  },
});

/** @throws UsageError */
function backoffOf(backoff: string | undefined, ttl = '15s'): number {
  try {
    return backoff === undefined
      ? nanosecondsToMs(parseGoDuration(ttl)) * 1.1
      : nanosecondsToMs(parseGoDuration(backoff));
  } catch (error) {
    throw new UsageError(`not a duration: ${backoff ?? ttl}`, { cause: error });
  }
}

/** Waits for the lock. @param backoffMs - time between two attempts; `undefined` to try only once */
async function acquireLock(
  settings: LockSettings,
  body: VariableInput,
  backoffMs: number | undefined,
  { first: signal, second }: Interrupts,
): Promise<HeldLock | undefined> {
  for (;;) {
    // The first interrupt waits for the reply, so that a granted lock can be released.
    const lock = await tryLock(settings, body, second);
    if (lock !== undefined || backoffMs === undefined || signal.aborted) return lock;
    await pause(backoffMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return undefined;
  }
}

const inShell = (command: readonly string[], { environment }: CliIo): readonly string[] => [
  environment['SHELL'] || '/bin/sh',
  '-c',
  command.join(' '),
];

/** Runs a program until it exits, the user interrupts it, or the lock is lost. @returns the exit code */
async function runHolding(
  held: HeldLock,
  [program = '', ...args]: readonly string[],
  { first, second }: Interrupts,
  io: CliIo,
): Promise<number> {
  const command = new GuardedCommand({ program, args, env: { ...io.environment } }, held.deadlines);
  const exited = new AbortController();
  const forward = (interrupt: AbortSignal, kind: 'interrupt' | 'kill', message: string): void => {
    const listener = (): void => {
      command.send({ kind });
      io.writeError(`${message}\n`);
    };
    interrupt.addEventListener('abort', listener, { signal: exited.signal });
  };
  forward(first, 'interrupt', 'Sending SIGTERM to the command; press Ctrl-C again to kill it');
  forward(second, 'kill', 'Sending SIGKILL to the command');
  const lost = held
    .keep(exited.signal, (deadlines) => command.send({ kind: 'extend', deadlines }))
    .then((reason) => {
      if (reason === undefined) return false;
      command.send({ kind: 'end' });
      reportLoss(reason, io);
      return true;
    });
  const { code, signal, error, isExpired } = await command.exit
    .catch((failure: unknown): CommandExit => ({ error: errorMessage(failure), isExpired: false }))
    .finally(() => exited.abort());
  const exitCode = code ?? (signal ? 128 + constants.signals[signal] : 1);
  const isReported = await lost;
  if (isExpired && !isReported) reportLoss('it was not renewed in time', io);
  if (isExpired || isReported) return exitCode || 1;
  await withErrorPrefix('Lock error: ', () => held.release());
  if (error !== undefined) throw new Error(error);
  return exitCode;
}

const reportLoss = (reason: string, io: CliIo): void => io.writeError(`Lock error: the lock is lost: ${reason}\n`);
