import type { AgentConfig } from '@steppe/config';
import { errorMessage } from '@steppe/domain';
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
}

export type AgentSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

/** Time limit for leaving gracefully, milliseconds. */
const LEAVE_TIMEOUT_MS = 5_000;
/** Time for leaving and stopping after a drain, as in `TimeoutStopSec` of the systemd units. */
const STOP_TIMEOUT_MS = 30_000;

/**
 * Runs an agent until a signal ends it. SIGHUP reloads the configuration; settings that cannot be applied keep their
 * values. SIGINT and SIGTERM stop the agent: gracefully with `leave_on_interrupt` and `leave_on_terminate`, otherwise
 * immediately, and always immediately during startup.
 * @returns the exit code: 0 after leaving gracefully; 1 after a stop without leaving, a failed drain, a failed start, a
 *   fatal error or a second signal
 */
export async function runAgent(create: () => Agent, config: AgentConfig, process: AgentProcess): Promise<number> {
  let agent: Agent;
  try {
    agent = create();
  } catch (error) {
    process.writeError(`==> ${errorMessage(error)}\n`);
    return 1;
  }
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
      void (graceful && up ? leave(agent, process) : agent.stop().then(() => 1)).then(resolve);
    };
    const fail = (problem: string): void => {
      process.writeError(`==> ${problem}\n`);
      void agent.stop().then(() => resolve(1));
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
        process.writeError(`==> ${errorMessage(error)}\n`);
        resolve(1);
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

async function leave(agent: Agent, process: AgentProcess): Promise<number> {
  if (agent.drainTimeoutMs > 0) process.extendStopTimeout?.(agent.drainTimeoutMs + STOP_TIMEOUT_MS);
  // The drain has a time limit of its own.
  await agent.drain();
  const isOnTime = await agent.leave({ signal: AbortSignal.timeout(LEAVE_TIMEOUT_MS) });
  return isOnTime ? 0 : 1;
}
