import type { AgentConfig } from '@steppe/config';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isObject } from '@steppe/values/internal';
import type { Agent } from '../lifecycle/agent.js';
import { startBanner } from './banner.js';

/** The process that an agent runs in. */
export interface AgentProcess {
  readonly writeOut: (text: string) => void;
  readonly writeError: (text: string) => void;
  /** Calls back for every signal of this kind. */
  readonly onSignal: (signal: AgentSignal, callback: () => void) => void;
  /** Calls back for every uncaught exception and rejection, which then no longer ends the process. */
  readonly onUncaught?: (callback: (error: unknown, kind: string) => void) => void;
  /** Reports the state to a service manager, if there is one. */
  readonly notify: (state: 'READY=1' | 'RELOADING=1' | 'STOPPING=1') => void;
  /** Asks a service manager, if there is one, to wait this many milliseconds for the end of the process. */
  readonly extendStopTimeout?: (ms: number) => void;
  /** Whether the machine is shutting down or rebooting; default: never. Must not reject. */
  readonly isShuttingDown?: () => Promise<boolean>;
  /** Whether a service manager will start the agent again at once; default: never. Must not reject. */
  readonly isRestarting?: () => Promise<boolean>;
  /** The exit code after a failed start or a fatal error; default 1, as after a stop without leaving. */
  readonly failureCode?: number;
}

type AgentSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/** Time limit for leaving gracefully, milliseconds. */
const LEAVE_TIMEOUT_MS = 5_000;
/** Time for leaving and stopping after a drain, as in `TimeoutStopSec` of the systemd units. */
const STOP_TIMEOUT_MS = 30_000;
/** The tasks of a group stop in up to three waves. */
const STOP_WAVES = 3;
const ADDRESS_ADVICE =
  '. This machine does not have that address. If `steppe init` or `steppe join` has set it up, `steppe start` moves the agent to its new one. Otherwise, correct bind_addr.';

const lacksAddress = (error: unknown): boolean =>
  isObject(error) && (error['code'] === 'EADDRNOTAVAIL' || lacksAddress(error['cause']));

/**
 * Runs an agent until a signal ends it. SIGHUP reloads the configuration; settings that cannot be applied keep their
 * values. SIGINT and SIGTERM stop the agent: gracefully with `leave_on_interrupt` and `leave_on_terminate`, otherwise
 * immediately, and always immediately during startup. If the machine is shutting down, the tasks are stopped too.
 * @returns the exit code: 0 after leaving gracefully; 1 after a stop without leaving, a failed drain or a second signal;
 *   `failureCode` after a failed start or a fatal error
 */
export async function runAgent(create: () => Agent, config: AgentConfig, process: AgentProcess): Promise<number> {
  const { failureCode = 1 } = process;
  const agent = tryCreate(create, process);
  if (agent === undefined) return failureCode;
  return new Promise((resolve) => {
    let up = false;
    let signals = 0;
    const end = (signal: AgentSignal, graceful: boolean): void => {
      signals += 1;
      process.writeOut(`==> Caught signal: ${signal}\n`);
      if (signals > 1) {
        resolve(1);
        return;
      }
      process.notify('STOPPING=1');
      if (graceful && up) process.writeOut('==> Gracefully shutting down agent...\n');
      void (up ? stop(agent, { config, graceful }, process) : agent.stop().then(() => 1)).then(resolve);
    };
    const fail = (problem: string): void => {
      process.writeError(`==> ${problem}\n`);
      void agent.stop().then(() => resolve(failureCode));
    };
    // Must run before the first `await`, because a signal without a listener ends the process.
    process.onSignal('SIGINT', () => end('SIGINT', config.leaveOnInterrupt));
    process.onSignal('SIGTERM', () => end('SIGTERM', config.leaveOnTerminate));
    process.onUncaught?.((error, kind) => agent.reportUncaught(error, kind));
    agent.onFatal((error) => fail(error.message));
    const start = async (): Promise<void> => {
      try {
        await agent.start();
      } catch (error) {
        if (signals > 0) return;
        process.writeError(`==> ${errorMessage(error)}${lacksAddress(error) ? ADDRESS_ADVICE : ''}\n`);
        resolve(failureCode);
        return;
      }
      if (signals > 0) return;
      up = true;
      process.writeOut(startBanner(agent, config));
      process.notify('READY=1');
    };
    const reload = async (): Promise<void> => {
      await started;
      if (!up) return;
      process.notify('RELOADING=1');
      // The agent keeps its configuration, and logs the error.
      await agent.reload().catch((error: unknown) => process.writeError(`==> Reload failed: ${errorMessage(error)}\n`));
      process.notify('READY=1');
    };
    process.onSignal('SIGHUP', () => void reload());
    const started = start();
  });
}

/**
 * Implements `-stop-tasks`: stops the tasks that an earlier agent has left running, without starting this one.
 * @returns the exit code: 0 if all have stopped
 */
export async function runStopTasks(create: () => Agent, config: AgentConfig, process: AgentProcess): Promise<number> {
  const { failureCode = 1 } = process;
  const agent = tryCreate(create, process);
  if (agent === undefined) return failureCode;
  process.onUncaught?.((error, kind) => agent.reportUncaught(error, kind));
  const haveStopped = await stopTasks(agent, config, process);
  await agent.stop();
  return haveStopped ? 0 : failureCode;
}

function tryCreate(create: () => Agent, process: AgentProcess): Agent | undefined {
  try {
    return create();
  } catch (error) {
    process.writeError(`==> ${errorMessage(error)}\n`);
    return undefined;
  }
}

async function stop(
  agent: Agent,
  { config, graceful }: { readonly config: AgentConfig; readonly graceful: boolean },
  process: AgentProcess,
): Promise<number> {
  if (graceful) {
    if (agent.drainTimeoutMs > 0) process.extendStopTimeout?.(agent.drainTimeoutMs + STOP_TIMEOUT_MS);
    // The drain has a time limit of its own.
    await agent.drain();
  }
  // After the drain, which may leave tasks behind, and during which the shutdown may have begun.
  if (config.client.enabled && (await process.isShuttingDown?.()) === true) await stopTasks(agent, config, process);
  else if (config.client.enabled && (await process.isRestarting?.()) === true) await agent.announceRestart();
  if (!graceful) return agent.stop().then(() => 1);
  const isOnTime = await withDeadline({ clock: new SystemClock(), timeoutMs: LEAVE_TIMEOUT_MS }, (signal) =>
    agent.leave({ signal }),
  );
  return isOnTime ? 0 : 1;
}

function stopTasks(agent: Agent, config: AgentConfig, process: AgentProcess): Promise<boolean> {
  // An upper bound: the client has a time limit of its own. CSI plugins stop in a second round.
  process.extendStopTimeout?.(2 * (STOP_WAVES * config.client.maxKillTimeoutMs + 2 * STOP_TIMEOUT_MS));
  return agent.stopTasks();
}
