import { captureProgram, SerialQueue, startProgram } from '@steppe/runtime/internal';
import { readFile } from 'node:fs/promises';

export type ServiceState = 'READY=1' | 'RELOADING=1' | 'STOPPING=1';

const QUERY_TIMEOUT_MS = 10_000;

/**
 * Reports the agent's state to systemd. systemd listens on a datagram socket, which Node.js cannot open, so this uses
 * the program `systemd-notify`. The unit needs `NotifyAccess=all`, because the message comes from a child process.
 */
export class ServiceManager {
  readonly #queue = new SerialQueue();

  /** Sends messages in the order of the calls. */
  notify(state: ServiceState): void {
    // Required by `Type=notify-reload`; other service types ignore the time.
    const time = `MONOTONIC_USEC=${process.hrtime.bigint() / 1_000n}`;
    const message = state === 'RELOADING=1' ? [state, time] : [state];
    void this.#queue.run(() => send(message));
  }

  /** Extends the time limit of the current start or stop to this many milliseconds from now. */
  extendTimeout(ms: number): void {
    void this.#queue.run(() => send([`EXTEND_TIMEOUT_USEC=${Math.ceil(ms) * 1_000}`]));
  }
}

/** Whether systemd is shutting the machine down or rebooting it; false if it does not answer. */
export const isSystemStopping = (): Promise<boolean> =>
  // The exit code is 1 in every state but `running`.
  captureProgram('systemctl', ['is-system-running'], { env: process.env, timeoutMs: QUERY_TIMEOUT_MS }).then(
    ({ stdout }) => stdout.toString().trim() === 'stopping',
    () => false,
  );

/**
 * Whether systemd is stopping the unit of this process in order to restart it. It is false if systemd does not answer.
 */
export const isUnitRestarting = (): Promise<boolean> =>
  Promise.all([
    captureProgram('systemctl', ['list-jobs', '--no-legend', '--full'], {
      env: process.env,
      timeoutMs: QUERY_TIMEOUT_MS,
    }),
    readFile('/proc/self/cgroup', 'utf8'),
  ]).then(
    ([{ stdout }, cgroups]) => hasRestartJob(stdout.toString(), cgroups),
    () => false,
  );

/** @param jobs - lines with the number, unit, type and state of a job */
export function hasRestartJob(jobs: string, cgroups: string): boolean {
  const own = new Set(cgroups.split(/[/\n]/));
  return jobs.split('\n').some((line) => {
    const [, unit = '', type] = line.trim().split(/\s+/);
    return type === 'restart' && own.has(unit);
  });
}

function send(message: readonly string[]): Promise<void> {
  return new Promise((resolve) => {
    const program = startProgram('systemd-notify', message, {
      env: process.env,
      stdio: ['ignore', 'ignore', 'ignore'],
    });
    // Without the program, the service manager times out and reports that itself.
    program.once('error', () => resolve());
    program.once('exit', () => resolve());
    program.unref();
  });
}
