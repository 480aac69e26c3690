import type { RunningTask, TaskDriver, TaskExit, TaskStart } from '@steppe/client';
import { Deferred, sleep, type Clock } from '@steppe/runtime';
import { nanosecondsToMs, parseGoDuration, SteppeError } from '@steppe/values';

const STOPPED: TaskExit = { exitCode: 0, signal: 0, oomKilled: false, reason: '' };

/**
 * The driver `mock_driver`, whose tasks run nothing. Their settings tell what a program would do: `run_for`,
 * `exit_code`, `start_error`, `start_block_for`, and `needs_flag` for one that fails at once while the driver has no
 * flag.
 */
export class MockDriver implements TaskDriver {
  readonly name = 'mock_driver';
  hasFlag = true;
  readonly #clock: Clock;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  async fingerprint() {
    return { attributes: {}, detected: true, healthy: true, healthDescription: 'Healthy' };
  }

  async start({ config, signal }: TaskStart): Promise<RunningTask> {
    const clock = this.#clock;
    const blockedMs = durationOf(config['start_block_for']);
    if (blockedMs > 0) await sleep(clock, blockedMs, signal === undefined ? {} : { signal });
    const problem = config['start_error'];
    if (typeof problem === 'string') {
      const isHopeless = config['start_error_recoverable'] === false;
      throw isHopeless ? new SteppeError({ code: 'DRIVER_START_REFUSED' }, problem) : new Error(problem);
    }
    const ended = new Deferred<TaskExit>();
    const isDoomed = config['needs_flag'] === true && !this.hasFlag;
    const exitCode = isDoomed ? 1 : Number(config['exit_code'] ?? 0);
    const timer = clock.setTimer(isDoomed ? 0 : durationOf(config['run_for']), () => {
      ended.resolve({ ...STOPPED, exitCode });
    });
    const stop = async (): Promise<void> => {
      timer.cancel();
      ended.resolve(STOPPED);
    };
    return {
      handle: {},
      exit: ended.promise,
      stop,
      signal: async () => undefined,
      usage: async () => ({ memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] }),
      detach: async () => timer.cancel(),
    };
  }

  /** Timers do not survive the agent. */
  async recover(): Promise<undefined> {
    return undefined;
  }
}

/** Milliseconds of a setting such as `1h`; 0 if it is missing. */
const durationOf = (setting: unknown): number =>
  typeof setting === 'string' ? nanosecondsToMs(parseGoDuration(setting)) : 0;
