import type { RunningCommand, RunningTask, TaskExit, TaskStart } from '@steppe/client';
import { Deferred } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { viewOf, type Place } from '@steppe/values/internal';
import { GRACE_MS, type CallLimit, type CallWatch } from './call-watch.js';

/** For calls that clean up, or that have no reason to wait. */
const TIMEOUT_MS = 60_000;
/** The node has a shorter limit for the health of a driver, but uses a late result. */
const FINGERPRINT_TIMEOUT_MS = 600_000;
/** The default `kill_timeout`. */
const LATE_TASK_KILL_TIMEOUT_MS = 5_000;

/** Its path is a prefix, such as `forTask().`. */
interface Scope extends Place {
  readonly calls: CallWatch;
}

/** Returns a view of a value that has passed its contract. */
type Limiter = (value: unknown, scope: Scope) => unknown;
type Method = (...args: unknown[]) => unknown;

let limiters: ReadonlyMap<unknown, Limiter> | undefined;

/** Puts the asynchronous methods of a checked contribution under their time limits, if its point has any. */
export const withTimeLimits = (point: unknown, value: unknown, at: Place, calls: CallWatch): unknown =>
  (limiters ??= createLimiters()).get(point)?.(value, { ...at, calls }) ?? value;

function createLimiters(): ReadonlyMap<unknown, Limiter> {
  return new Map([
    [Symbol.for('@steppe/client/TaskDriver'), taskDriver()],
    [Symbol.for('@steppe/client/AllocationHook'), allocationHook()],
    // The lifecycle limits `stop`, and a `start` that ignores its signal.
    [
      Symbol.for('@steppe/runtime/Startable'),
      members({ start: limited(() => ({})), stop: limited(([options]) => ({ deadline: signalOf(options) })) }),
    ],
    [Symbol.for('@steppe/agent/Reloadable'), members({ check: bounded, reload: bounded })],
  ]);
}

function taskDriver(): Limiter {
  const starting = (args: readonly unknown[]): CallLimit => ({
    signal: signalOf(args[0]),
    consequence: () => '; what it has started may still be running',
    discard: (task) => (task as RunningTask).stop({ signal: '', timeoutMs: LATE_TASK_KILL_TIMEOUT_MS }),
  });
  // A failed recovery is safe: the task counts as running, and the call is repeated.
  const recovering = (start: unknown): CallLimit => ({
    signal: signalOf(start),
    timeoutMs: (start as TaskStart | undefined)?.afterReboot === true ? undefined : TIMEOUT_MS,
    discard: (task) => (task as RunningTask).detach(),
  });
  return members({
    groupNetworks: members({ create: untilAborted, remove: bounded, removeOthers: bounded, reconcile: bounded }),
    fingerprint: limited(() => ({ timeoutMs: FINGERPRINT_TIMEOUT_MS })),
    start: limited(starting, runningTask),
    prefetch: untilAborted,
    recover: limited(([, start]) => recovering(start), runningTask),
    find: limited(([start]) => recovering(start), runningTask),
    clear: bounded,
  });
}

const runningTask: Limiter = (value, scope) => {
  if (value === undefined) return value;
  const execute = limited(
    () => ({ timeoutMs: TIMEOUT_MS, discard: (command) => (command as RunningCommand).kill() }),
    members({ resize: bounded, kill: bounded }),
  );
  const task = members({ signal: bounded, usage: bounded, execute, detach: bounded })(value, scope) as RunningTask;
  return withStopLimit(task, scope);
};

/** Gives up on a task that has not exited some time after `stop`, whether that hangs, fails or has no effect. */
function withStopLimit(task: RunningTask, { subject, path, calls }: Scope): RunningTask {
  const abandoned = new Deferred<TaskExit>();
  const exit = Promise.race([task.exit, abandoned.promise]);
  // It may reject before its reader waits for it.
  exit.catch(() => undefined);
  let failure = '';
  let limit: Promise<unknown> | undefined;
  const watchExit = async (expectedMs: number): Promise<void> => {
    const consequence = (): string => `${failure}; the task may still be running`;
    const ended = Promise.allSettled([task.exit]);
    try {
      await calls.watch(`${subject}: ${path}stop()`, () => ended, { expectedMs, timeoutMs: GRACE_MS, consequence });
    } catch (error) {
      abandoned.resolve({ exitCode: -1, signal: 0, oomKilled: false, reason: errorMessage(error), mayStillRun: true });
      throw error;
    }
  };
  const stop: RunningTask['stop'] = async (options) => {
    limit ??= watchExit(options.timeoutMs);
    try {
      await Promise.race([task.stop(options), limit]);
    } catch (error) {
      failure = ` (last error: ${errorMessage(error)})`;
      throw error;
    }
  };
  return viewOf(task, new Map(Object.entries({ exit, stop })));
}

function allocationHook(): Limiter {
  const taskHook = members({
    setUp: untilAborted,
    prepare: untilAborted,
    resume: limited(([start]) => ({ signal: signalOf(start), timeoutMs: TIMEOUT_MS })),
    started: bounded,
    stopping: bounded,
  });
  const attached = members({
    setUp: untilAborted,
    prepare: untilAborted,
    stopping: bounded,
    ended: bounded,
    tearDown: bounded,
    forTask: returning(taskHook),
  });
  return members({ attach: returning(attached) });
}

const members =
  (each: Readonly<Record<string, Limiter>>): Limiter =>
  (value, scope) => {
    // A hook may have nothing to attach.
    if (value === undefined) return value;
    const replaced = new Map<PropertyKey, unknown>();
    for (const [key, limiter] of Object.entries(each)) {
      const member: unknown = Reflect.get(value as object, key);
      const path = scope.path + key + (typeof member === 'function' ? '()' : '.');
      if (member !== undefined) replaced.set(key, limiter(member, { ...scope, path }));
    }
    return viewOf(value as object, replaced);
  };

/** A synchronous method whose result has methods to limit. */
const returning =
  (result: Limiter): Limiter =>
  (method, scope) =>
  (...args: unknown[]): unknown =>
    result((method as Method)(...args), { ...scope, path: `${scope.path}.` });

/** An asynchronous method. */
const limited =
  (limitOf: (args: readonly unknown[]) => CallLimit, result: Limiter = (value) => value): Limiter =>
  (method, scope) =>
  (...args: unknown[]): Promise<unknown> => {
    const inner = { ...scope, path: `${scope.path}.` };
    const answer = (): Promise<unknown> =>
      Promise.resolve((method as Method)(...args)).then((value) => result(value, inner));
    return scope.calls.watch(`${scope.subject}: ${scope.path}`, answer, limitOf(args));
  };

const signalOf = (options: unknown): AbortSignal | undefined => (options as Partial<TaskStart> | undefined)?.signal;

const bounded = limited(() => ({ timeoutMs: TIMEOUT_MS }));
const untilAborted = limited(([options]) => ({ signal: signalOf(options) }));
