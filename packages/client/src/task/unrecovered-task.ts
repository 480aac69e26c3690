import { Backoff, Deferred, type Clock } from '@steppe/runtime';
import { WakeableSleep } from '@steppe/runtime/internal';
import type { Readable } from 'node:stream';
import type {
  RunningCommand,
  RunningTask,
  TaskCommand,
  TaskExit,
  TaskProfileRequest,
  TaskUsage,
  TaskUsageOptions,
} from '../drivers/task-driver.js';
import type { TaskProcesses } from './task-processes.js';

interface UnrecoveredTaskDeps {
  /** Repeats the recovery. Rejects while it is unknown whether the task runs. */
  readonly recover: (signal: AbortSignal) => Promise<RunningTask | undefined>;
  readonly processes: TaskProcesses | undefined;
  readonly report: (text: string) => void;
  readonly clock: Clock;
}

type StopOptions = Parameters<RunningTask['stop']>[0];

const UNKNOWN_EXIT: TaskExit = { exitCode: -1, signal: 0, oomKilled: false, reason: 'exit status unknown' };
const NO_USAGE: TaskUsage = { memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] };
const DELAYS = { baseMs: 100, maxMs: 5_000 };
const CANNOT_STOP =
  'Cannot stop the task without its driver. Restore the driver, or end the task yourself and name the driver in the client option "driver.forget_tasks"';

/**
 * Stands in for a task whose driver is missing or has failed to recover it. It counts as running until there is evidence
 * of its end, so that no second copy starts and its files stay. Once a recovery succeeds, it delegates to the result.
 */
export class UnrecoveredTask implements RunningTask {
  readonly handle: RunningTask['handle'];
  readonly exit: Promise<TaskExit>;
  readonly #deps: UnrecoveredTaskDeps;
  readonly #detached = new AbortController();
  readonly #sleep: WakeableSleep;
  /** Resolves with `undefined` if the task has ended unrecovered. Stays pending after a detach. */
  readonly #outcome = new Deferred<RunningTask | undefined>();
  #delays = new Backoff(DELAYS);
  #recovered: RunningTask | undefined;
  #stop: StopOptions | undefined;
  /** Monotonic time of the SIGKILL; set when the kill signal is sent. */
  #killAtMs: number | undefined;

  constructor(handle: RunningTask['handle'], deps: UnrecoveredTaskDeps) {
    this.handle = handle;
    this.#deps = deps;
    this.#sleep = new WakeableSleep(deps);
    this.exit = this.#outcome.promise.then((task) => task?.exit ?? UNKNOWN_EXIT);
    void this.#follow();
  }

  get network(): RunningTask['network'] {
    return this.#recovered?.network;
  }

  async signal(signal: string): Promise<void> {
    await this.#requireRecovered().signal(signal);
  }

  async execute(command: TaskCommand): Promise<RunningCommand> {
    const running = await this.#requireRecovered().execute?.(command);
    if (running === undefined) throw new Error('the driver of the task cannot run commands');
    return running;
  }

  async processes(): Promise<readonly number[]> {
    return this.#recovered?.processes?.() ?? (await this.usage()).pids;
  }

  async publishedPorts(): Promise<readonly number[]> {
    return this.#recovered?.publishedPorts?.() ?? [];
  }

  async profile(request: TaskProfileRequest): Promise<Readable> {
    const reply = await this.#requireRecovered().profile?.(request);
    if (reply === undefined) throw new Error('the driver of the task takes no profiles');
    return reply;
  }

  async stop(options: StopOptions): Promise<void> {
    this.#stop = options;
    this.#delays = new Backoff(DELAYS);
    this.#sleep.wake();
    await (await this.#outcome.promise)?.stop(options);
  }

  async usage(options?: TaskUsageOptions): Promise<TaskUsage> {
    return this.#recovered?.usage(options) ?? NO_USAGE;
  }

  async detach(): Promise<void> {
    this.#detached.abort(new Error('the agent is stopping'));
    this.#sleep.wake();
    await this.#recovered?.detach();
  }

  #requireRecovered(): RunningTask {
    if (this.#recovered === undefined) throw new Error('the driver of the task has not recovered it');
    return this.#recovered;
  }

  async #follow(): Promise<void> {
    const { clock, processes, report } = this.#deps;
    const { signal } = this.#detached;
    for (;;) {
      const untilKillMs = (this.#killAtMs ?? 0) - clock.monotonic();
      await this.#sleep.wait(Math.min(this.#delays.next(), untilKillMs > 0 ? untilKillMs : DELAYS.maxMs));
      if (signal.aborted || (await this.#tryRecovery())) break;
      const state = await processes?.check();
      if (state === 'ended' || signal.aborted) break;
      if (this.#stop === undefined) continue;
      if (this.#killAtMs === undefined && state !== 'running') report(CANNOT_STOP);
      await this.#kill(this.#stop);
    }
    // The agent is stopping, so nobody could act on a failure.
    if (signal.aborted) await this.#recovered?.detach().catch(() => undefined);
    else this.#outcome.resolve(this.#recovered);
  }

  /** @returns whether the driver has answered */
  async #tryRecovery(): Promise<boolean> {
    try {
      this.#recovered = await this.#deps.recover(this.#detached.signal);
    } catch {
      return false;
    }
    if (this.#recovered !== undefined) this.#deps.report('Task recovered');
    return true;
  }

  async #kill({ signal, timeoutMs }: StopOptions): Promise<void> {
    const { clock, processes } = this.#deps;
    if (this.#killAtMs === undefined) {
      this.#killAtMs = clock.monotonic() + timeoutMs;
      await processes?.signal(signal);
    } else if (clock.monotonic() >= this.#killAtMs) await processes?.signal('SIGKILL');
  }
}
