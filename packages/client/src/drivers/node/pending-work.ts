// This module runs inside of tasks.
import { subscribe } from 'node:diagnostics_channel';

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

/** Resolves with true when the program has nothing left to do, or with false after the timeout. */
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
