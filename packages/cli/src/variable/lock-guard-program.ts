import type { Clock, Timer } from '@steppe/runtime';
import type * as childProcess from 'node:child_process';

// The functions of this file run in another process, from their source text. They must not refer to anything outside.

/** When a command is terminated unless its lock is renewed, in milliseconds of the system's monotonic clock. */
export interface LockDeadlines {
  readonly termAtMs: number;
  readonly killAtMs: number;
}

export interface GuardedProgram {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
}

export type GuardMessage =
  | { readonly kind: 'start'; readonly command: GuardedProgram; readonly deadlines: LockDeadlines }
  | { readonly kind: 'extend'; readonly deadlines: LockDeadlines }
  /** Forwards an interrupt. There is no deadline, because the lock is still being renewed. */
  | { readonly kind: 'interrupt' }
  | { readonly kind: 'end' }
  | { readonly kind: 'kill' };

/** How a command exited. Without code and signal, it was not started. */
export interface CommandExit {
  readonly code?: number | null;
  readonly signal?: NodeJS.Signals | null;
  readonly error?: string;
  /** Whether it was terminated at its deadline. */
  readonly isExpired: boolean;
}

export type GuardReport = { readonly pid: number } | { readonly exit: CommandExit };

export interface GuardDeps {
  readonly clock: Pick<Clock, 'monotonic' | 'setTimer'>;
  /** Starts the command in a new process group. @returns a function that signals the group and returns whether it exists */
  readonly spawn: (
    command: GuardedProgram,
    onExit: (exit: Omit<CommandExit, 'isExpired'>) => void,
  ) => (signal: NodeJS.Signals | 0) => boolean;
  /** Called when the whole group has ended. */
  readonly onEnd: (exit: CommandExit) => void;
}

/** Runs a command until it exits or its deadline passes, and leaves no process of its group behind. */
export function guardCommand({ clock, spawn, onEnd }: GuardDeps): (request: GuardMessage) => void {
  const pollMs = 20;
  let signalGroup: ReturnType<GuardDeps['spawn']> | undefined;
  let deadlines: LockDeadlines = { termAtMs: 0, killAtMs: 0 };
  let timer: Timer | undefined;
  let exit: Omit<CommandExit, 'isExpired'> | undefined;
  let phase: 'running' | 'terminated' | 'killed' | 'ended' = 'running';
  let isExpired = false;

  const terminate = (): void => {
    if (phase !== 'running') return;
    phase = 'terminated';
    const { termAtMs, killAtMs } = deadlines;
    deadlines = { termAtMs, killAtMs: Math.min(killAtMs, clock.monotonic() + killAtMs - termAtMs) };
    signalGroup?.('SIGTERM');
    // A stopped process would not handle it.
    signalGroup?.('SIGCONT');
  };
  const kill = (): void => {
    if (phase === 'killed' || phase === 'ended') return;
    phase = 'killed';
    signalGroup?.('SIGKILL');
  };
  const step = (): void => {
    timer?.cancel();
    if (phase === 'ended') return;
    const nowMs = clock.monotonic();
    isExpired ||= phase === 'running' && exit === undefined && nowMs >= deadlines.termAtMs;
    if (isExpired || exit !== undefined) terminate();
    if (phase === 'terminated' && nowMs >= deadlines.killAtMs) kill();
    // After SIGKILL, the group may still have zombies that nobody reaps.
    if (signalGroup === undefined || (exit !== undefined && (phase === 'killed' || !signalGroup(0)))) {
      phase = 'ended';
      onEnd({ ...exit, isExpired });
    } else if (phase === 'running') timer = clock.setTimer(deadlines.termAtMs - nowMs, step);
    else if (phase === 'terminated') timer = clock.setTimer(Math.min(pollMs, deadlines.killAtMs - nowMs), step);
  };
  const onExit = (given: Omit<CommandExit, 'isExpired'>): void => {
    exit ??= given;
    step();
  };

  return (request) => {
    if (request.kind === 'kill') kill();
    else if (phase !== 'running') return;
    if ('deadlines' in request) ({ deadlines } = request);
    if (request.kind === 'start' && clock.monotonic() < deadlines.termAtMs)
      signalGroup = spawn(request.command, onExit);
    else if (request.kind === 'interrupt') signalGroup?.('SIGTERM');
    else if (request.kind === 'end') terminate();
    step();
  };
}

/** Milliseconds of a monotonic clock that all processes of the machine share, unlike `performance.now()`. */
export function machineMonotonic(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** The main function of the guard process. */
function guardMain(guard: typeof guardCommand, monotonic: () => number, { spawn }: typeof childProcess): void {
  const hasGroups = process.platform !== 'win32';
  const report = (message: GuardReport, then: () => void): void => void process.send?.(message, then);
  // The watchdog kills the group when its input closes, which also happens if this process gets SIGKILL.
  const watchdog = hasGroups
    ? spawn('/bin/sh', ['-c', 'read pid && ! read _ && kill -s KILL -- "-$pid"'], {
        stdio: ['pipe', 'ignore', 'ignore'],
        env: {},
        detached: true,
      })
    : undefined;
  // Without it, the CLI still kills the group of a dead guard.
  watchdog?.on('error', () => undefined);
  watchdog?.stdin.on('error', () => undefined);
  const quit = (): void => {
    // The group has ended, and its ID may be reused.
    if (watchdog?.pid !== undefined && watchdog.kill('SIGKILL')) watchdog.once('exit', () => process.exit());
    else process.exit();
  };
  const handle = guard({
    clock: {
      monotonic,
      setTimer: (ms, callback) => {
        const timer = setTimeout(callback, ms);
        return { cancel: () => clearTimeout(timer) };
      },
    },
    spawn: ({ program, args, env }, onExit) => {
      const child = spawn(program, args, { stdio: 'inherit', env, detached: hasGroups });
      const { pid } = child;
      if (pid !== undefined) {
        watchdog?.stdin.write(`${pid}\n`);
        report({ pid }, () => undefined);
      }
      child.once('error', ({ message }) => onExit({ error: message }));
      child.once('exit', (code, signal) => onExit({ code, signal }));
      return (signal) => {
        try {
          return pid !== undefined && process.kill(hasGroups ? -pid : pid, signal);
        } catch (error) {
          // A process of another user, such as one that sudo has started.
          return (error as NodeJS.ErrnoException).code === 'EPERM';
        }
      };
    },
    onEnd: (exit) => report({ exit }, quit),
  });
  process.title = 'steppe var lock (guard)';
  process.on('message', (request) => handle(request as GuardMessage));
  process.on('disconnect', () => handle({ kind: 'end' }));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
}

/** The guard as a script for `node -e`, so that no separate file has to be shipped. */
export const guardScript = (): string =>
  `(${guardMain.toString()})(${guardCommand.toString()}, ${machineMonotonic.toString()}, require('node:child_process'))`;
