// Runs inside of tasks.
import childProcess from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { hasServer } from './default-export.js';

/** The names that Node.js gives to unfinished work, each with its description. */
const PENDING_WORK: readonly (readonly [RegExp, string])[] = [
  [/^Timeout$/, 'a timer'],
  [/^ProcessWrap$/, 'a child process'],
  [/^(?:TCP|Connect|GetAddrInfo)/, 'a connection'],
  [/^FSReq/, 'a file operation'],
];

let hasOpenedSocket = false;

/** Whether the program has opened a connection since {@link watchConnections}. */
export const hasConnected = (): boolean => hasOpenedSocket;

export function watchConnections(): void {
  subscribe('net.client.socket', () => {
    hasOpenedSocket = true;
  });
}

/** Describes what keeps the program from ending, such as `a timer`. */
export function listPendingWork(): readonly string[] {
  const active = process.getActiveResourcesInfo();
  return PENDING_WORK.filter(([kind]) => active.some((each) => kind.test(each))).map(([, name]) => name);
}

/**
 * Observes the effects of a module while it loads. JavaScript cannot see whether a function has been called, but it can see these.
 * @returns a function that ends the observation, and says what the module has done; `undefined` if it has only defined things
 */
export function watchOwnWork(): () => string | undefined {
  let done: string | undefined;
  const observe = <T extends object>(owner: T, names: readonly (keyof T)[], effect: string): (() => void)[] =>
    names.map((name) => {
      const original = owner[name] as (...args: unknown[]) => unknown;
      const observed = new Proxy(original, {
        apply: (target, self, args): unknown => {
          done ??= effect;
          return Reflect.apply(target, self, args);
        },
      });
      Reflect.set(owner, name, observed);
      // The program may have put a wrapper of its own around the proxy.
      return () => void (owner[name] === observed && Reflect.set(owner, name, original));
    });
  const restorers = [
    ...observe(process.stdout, ['write'], 'has printed something'),
    ...observe(fs, ['writeFileSync', 'appendFileSync', 'writeSync', 'renameSync', 'rmSync'], 'has changed a file'),
    ...observe(fs.promises, ['writeFile', 'appendFile', 'rename', 'rm'], 'has changed a file'),
    ...observe(childProcess.ChildProcess.prototype as { spawn?: unknown }, ['spawn'], 'has started a program'),
    ...observe(childProcess, ['spawnSync', 'execSync', 'execFileSync'], 'has started a program'),
  ];
  syncBuiltinESMExports();
  return () => {
    for (const restore of restorers) restore();
    if (hasServer()) return 'has started a server';
    if (hasConnected()) return 'has opened a connection';
    const [pending] = listPendingWork();
    return done ?? (pending && `has started ${pending}`);
  };
}

/** Resolves with true when the program has nothing left to do, or with false after the time. */
export const whenIdle = (timeoutMs: number): Promise<boolean> =>
  new Promise((resolve) => {
    const finish = (isIdle: boolean): void => {
      clearTimeout(timer);
      process.off('beforeExit', onIdle);
      resolve(isIdle);
    };
    const onIdle = (): void => finish(true);
    const timer = setTimeout(() => finish(false), timeoutMs).unref();
    process.once('beforeExit', onIdle);
  });
