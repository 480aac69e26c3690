import type { DriverNetwork, RunningCommand, RunningTask, TaskCommand, TaskExit, TaskUsage } from '@steppe/client';
import { findContainerPidsCgroup } from '@steppe/client/internal';
import { Backoff, Deferred, sleep, type Clock, type Logger, type Timer } from '@steppe/runtime';
import { raceDeadline, retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Container, Engine } from '../engine/engine.js';
import { containersError, engineStatus } from '../errors.js';
import type { ContainerLogs } from '../logs/container-logs.js';
import { execInContainer } from './container-command.js';

export interface ContainerTaskOptions {
  readonly containerId: string;
  readonly imageId: string;
  readonly network: DriverNetwork | undefined;
  /** `undefined` if no output is collected. */
  readonly logs: ContainerLogs | undefined;
  /** Is cancelled when the container ends or the agent detaches. */
  readonly forkWatch?: Timer | undefined;
  /** See {@link RunningTask.hasEnded}. */
  readonly hasEnded?: boolean;
}

export interface ContainerTaskDeps {
  readonly engine: Engine;
  /** Converts a container's state to an exit status. */
  readonly exitOf: (container: Container) => TaskExit;
  /** Called when the container has ended and its output is complete, before {@link RunningTask.exit} resolves. */
  readonly onEnd: (exit: TaskExit) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const GONE = new Set([404, 409]);
const NANOSECONDS = 1_000_000;
/** How long a reading of the resource usage is cached. */
const USAGE_AGE_MS = 1_000;
/** How long `usage` waits for a new reading, so that a hung engine does not block callers. */
const USAGE_TIMEOUT_MS = 2_000;
const NO_USAGE: TaskUsage = { memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] };
/** A container that was removed by force got this signal. */
const REMOVED: TaskExit = { exitCode: 137, signal: 0, oomKilled: false, reason: 'Docker container was removed' };

const SIGNALS = `
  ABRT ALRM BUS CONT FPE HUP ILL INT IO IOT KILL NULL PIPE PROF QUIT SEGV STOP SYS TERM TRAP TSTP TTIN
  TTOU USR1 USR2 WINCH XCPU XFSZ`
  .trim()
  .split(/\s+/)
  .map((name) => `SIG${name}`);

/** A task in a container. Survives restarts of the agent and of the engine. */
export class ContainerTask implements RunningTask {
  readonly handle: Readonly<Record<string, unknown>>;
  readonly network: DriverNetwork | undefined;
  readonly hasEnded: boolean;
  readonly #options: ContainerTaskOptions;
  readonly #deps: ContainerTaskDeps;
  readonly #exit = new Deferred<TaskExit>();
  readonly #detached = new AbortController();
  #isOver = false;
  #usage = NO_USAGE;
  #usageReadAtMs = Number.NEGATIVE_INFINITY;
  /** Settles with the reading in flight. */
  #reading: Promise<void> | undefined;

  constructor(options: ContainerTaskOptions, deps: ContainerTaskDeps) {
    const { containerId, imageId, network, logs } = options;
    this.#options = options;
    this.#deps = deps;
    this.network = network;
    this.hasEnded = options.hasEnded === true;
    this.handle = { containerId, imageId, ...(network === undefined ? {} : { network }) };
    logs?.start();
    void this.#follow();
  }

  get exit(): Promise<TaskExit> {
    return this.#exit.promise;
  }

  async signal(signal: string): Promise<void> {
    await this.#deps.engine.kill(this.#options.containerId, killSignal(signal));
  }

  async stop({ signal, timeoutMs }: { readonly signal: string; readonly timeoutMs: number }): Promise<void> {
    const { engine } = this.#deps;
    const { containerId } = this.#options;
    if (signal === '') {
      await this.#retry(() => engine.stop(containerId, timeoutMs));
    } else {
      const name = killSignal(signal);
      // A container that has ended or gone cannot be signaled.
      await engine.kill(containerId, name).catch((error: unknown) => {
        if (!GONE.has(engineStatus(error))) throw error;
      });
      await this.#waitAtMost(timeoutMs, this.exit);
      await this.#retry(() => engine.stop(containerId, 0));
    }
    await this.exit;
  }

  async usage(): Promise<TaskUsage> {
    const { clock } = this.#deps;
    const nowMs = clock.monotonic();
    if (this.#reading === undefined && nowMs - this.#usageReadAtMs >= USAGE_AGE_MS) {
      this.#usageReadAtMs = nowMs;
      this.#reading = this.#updateUsage();
    }
    if (this.#reading !== undefined) await this.#waitAtMost(USAGE_TIMEOUT_MS, this.#reading);
    return this.#usage;
  }

  execute(command: TaskCommand): Promise<RunningCommand> {
    return execInContainer(this.#options.containerId, command, this.#deps);
  }

  async processes(): Promise<readonly number[]> {
    const { containerId } = this.#options;
    const pid = (await this.#deps.engine.inspect(containerId))?.pid ?? 0;
    // With a remote engine, the pid belongs to another process.
    return findContainerPidsCgroup(containerId, pid) === undefined ? [] : [pid];
  }

  publishedPorts(): Promise<readonly number[]> {
    return this.#deps.engine.publishedPorts(this.#options.containerId);
  }

  async detach(): Promise<void> {
    this.#detached.abort(new Error('detached'));
    await this.#options.logs?.stop();
  }

  async #updateUsage(): Promise<void> {
    try {
      this.#usage = await this.#readUsage();
    } catch {
      // The container may exit at any time, and the engine may be unreachable.
    }
    this.#reading = undefined;
  }

  async #readUsage(): Promise<TaskUsage> {
    const { engine } = this.#deps;
    const { totalNs, kernelNs, userNs, memoryBytes, readings } = await engine.stats(this.#options.containerId);
    // The kernel measures the parts less precisely than their sum.
    const systemShare = kernelNs + userNs === 0 ? 0 : kernelNs / (kernelNs + userNs);
    const totalMs = totalNs / NANOSECONDS;
    return {
      memoryBytes,
      systemMs: totalMs * systemShare,
      userMs: totalMs * (1 - systemShare),
      pids: [],
      container: readings,
    };
  }

  async #follow(): Promise<void> {
    const { exitOf, logger, onEnd } = this.#deps;
    const container = await this.#waitForExit();
    this.#options.forkWatch?.cancel();
    if (this.#detached.signal.aborted) return;
    const exit = container === undefined ? REMOVED : exitOf(container);
    try {
      await this.#options.logs?.finish();
      // The next agent needs the container to copy the rest of its output.
      if (this.#detached.signal.aborted) return;
      await onEnd(exit);
    } catch (error) {
      logger.warn('failed to clean up container', { error: errorMessage(error) });
    }
    this.#isOver = true;
    this.#exit.resolve(exit);
  }

  /**
   * Waits for the container to exit, across outages of the engine.
   * @returns `undefined` if it has been removed
   */
  async #waitForExit(): Promise<Container | undefined> {
    const { clock, engine } = this.#deps;
    const { containerId } = this.#options;
    const { signal } = this.#detached;
    const delays = new Backoff({ baseMs: 100, maxMs: 10_000 });
    while (!signal.aborted) {
      try {
        await engine.wait(containerId, { signal });
        const container = await engine.inspect(containerId);
        if (container?.isRunning !== true) return container;
      } catch {
        // Without a response, nothing is known about the container. Inspecting it detects a missing one.
        const container = await engine.inspect(containerId).catch(() => 'unknown' as const);
        if (container !== 'unknown' && container?.isRunning !== true) return container;
      }
      await sleep(clock, delays.next(), { signal }).catch(() => undefined);
    }
    return undefined;
  }

  /** Retries a call until it succeeds, the container has exited, or the agent detaches. */
  async #retry(call: () => Promise<void>): Promise<void> {
    const { clock, logger } = this.#deps;
    let logged = '';
    const onRetry = (error: unknown): void => {
      if (errorMessage(error) !== logged) logger.warn('failed to stop container', { error: errorMessage(error) });
      logged = errorMessage(error);
    };
    const options = { clock, backoff: { baseMs: 500, maxMs: 10_000 }, signal: this.#detached.signal, onRetry };
    await retry(options, async () => (this.#isOver ? undefined : call())).catch(() => undefined);
  }

  /** Waits for the event, but not longer than the timeout. */
  async #waitAtMost(timeoutMs: number, event: Promise<unknown>): Promise<void> {
    await raceDeadline({ clock: this.#deps.clock, timeoutMs }, () => event).catch(() => undefined);
  }
}

/** Checks the name of a signal. @throws DRIVER_SIGNAL_INVALID */
function killSignal(signal: string): string {
  if (SIGNALS.includes(signal)) return signal;
  const known = SIGNALS.map((name) => JSON.stringify(name)).join(' ');
  throw containersError(
    { code: 'DRIVER_SIGNAL_INVALID', signal },
    `failed to parse signal: invalid signal ${JSON.stringify(signal)} - valid signals are [${known}]`,
  );
}
