import { Deferred, type Clock, type Random, type Timer } from '@steppe/runtime';
import type { GroupNetworks } from '../drivers/group-networks.js';
import type { RunningTask, TaskDriver, TaskExit, TaskStart } from '../drivers/task-driver.js';
import { GOOD_END } from './fake-task-driver.js';

export interface SimulatedProcess {
  readonly pid: number;
  readonly task: string;
  readonly boot: number;
  readonly startedMs: number;
  readonly ended: Deferred<TaskExit>;
  exit: TaskExit | undefined;
  /** Whether a driver can still find it. */
  isRecorded: boolean;
}

export interface HostObserver {
  starting(start: TaskStart): void;
  signalled(process: SimulatedProcess): void;
}

const TERMINATED: TaskExit = { ...GOOD_END, exitCode: 143, signal: 15 };
const MAX_LATENCY_MS = 400;
const NEVER = new Promise<never>(() => undefined);

/** One run of an agent. Its operations take random time, and none has an effect after a crash. */
export class SimulatedAgent {
  readonly clock: Clock;
  readonly timers = new Set<Timer>();
  readonly #random: Random;
  isAlive = true;

  constructor(clock: Clock, random: Random) {
    this.#random = random;
    const setTimer = (ms: number, run: () => void): Timer => {
      const inner = clock.setTimer(ms, () => {
        if (this.timers.delete(timer) && this.isAlive) run();
      });
      const timer: Timer = {
        cancel: () => {
          this.timers.delete(timer);
          inner.cancel();
        },
      };
      this.timers.add(timer);
      return timer;
    };
    this.clock = {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      setTimer,
      setTicker: (...args) => clock.setTicker(...args),
    };
  }

  /** Often resolves without a timer, so that both orders of a race occur. */
  async latency(): Promise<void> {
    const ms = Math.floor((this.#random.next() * 2 - 1) * MAX_LATENCY_MS);
    await (ms > 0 ? new Promise<void>((resolve) => this.clock.setTimer(ms, resolve)) : undefined);
    if (!this.isAlive) await NEVER;
  }
}

/** A machine whose processes and network outlive agents, but not a reboot. */
export class SimulatedHost {
  /** The latest process of each task. */
  readonly processes = new Map<string, SimulatedProcess>();
  readonly #clock: Clock;
  readonly #random: Random;
  boot = 1;
  /** The namespace of the group, while it exists. */
  namespace: string | undefined;
  /** Number of coming starts that fail. */
  failingStarts = 0;
  #pids = 0;

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  isRunning(task: string): boolean {
    return this.processes.has(task) && this.processes.get(task)?.exit === undefined;
  }

  end(process: SimulatedProcess | undefined, exit: TaskExit): void {
    if (process === undefined || process.exit !== undefined) return;
    process.exit = exit;
    process.ended.resolve(exit);
  }

  /** @param isOrderly - whether the exit statuses of the tasks are recorded */
  reboot(isOrderly: boolean): void {
    for (const process of this.processes.values()) {
      if (process.exit === undefined) process.isRecorded = isOrderly;
      this.end(process, TERMINATED);
    }
    this.namespace = undefined;
    this.boot += 1;
  }

  networks(agent: SimulatedAgent): GroupNetworks {
    return {
      create: async () => {
        await agent.latency();
        this.namespace ??= `/run/netns/${this.boot}`;
        await agent.latency();
        return { namespace: this.namespace, address: `172.26.64.${this.boot}`, hostname: '' };
      },
      remove: async () => {
        await agent.latency();
        this.namespace = undefined;
      },
    };
  }

  /** Unlike the real drivers, it does not guard against a second copy: that is up to the runners. */
  driver(agent: SimulatedAgent, observer: HostObserver): TaskDriver {
    const find = async (task: string, isWanted: (pid: number) => boolean): Promise<RunningTask | undefined> => {
      await agent.latency();
      const process = this.processes.get(task);
      return process?.isRecorded === true && isWanted(process.pid) ? this.#task(process, agent, observer) : undefined;
    };
    return {
      name: 'fake',
      abilities: { fileSystem: 'node', groupNetwork: true, hostname: true },
      fingerprint: async () => ({ attributes: {}, detected: true, healthy: true, healthDescription: '' }),
      start: async (start) => {
        await agent.latency();
        if (this.#random.next() < 0.5) start.signal?.throwIfAborted();
        if (this.failingStarts > 0) {
          this.failingStarts -= 1;
          throw new Error('out of memory');
        }
        observer.starting(start);
        const process = this.#spawn(start.taskName);
        await agent.latency();
        return this.#task(process, agent, observer);
      },
      recover: (handle, { taskName }) => find(taskName, (pid) => pid === handle['pid']),
      find: ({ taskName, before }) => find(taskName, (pid) => pid !== before?.['pid']),
    };
  }

  #spawn(task: string): SimulatedProcess {
    this.#pids += 1;
    const started = { pid: this.#pids, task, boot: this.boot, startedMs: this.#clock.now() };
    const process = { ...started, ended: new Deferred<TaskExit>(), exit: undefined, isRecorded: true };
    this.processes.set(task, process);
    return process;
  }

  #task(process: SimulatedProcess, agent: SimulatedAgent, observer: HostObserver): RunningTask {
    const exit = process.ended.promise.then((result) => (agent.isAlive ? result : NEVER));
    return {
      handle: { pid: process.pid },
      hasEnded: process.exit !== undefined,
      exit,
      signal: async () => undefined,
      stop: async () => {
        if (!agent.isAlive) await NEVER;
        observer.signalled(process);
        this.#clock.setTimer(Math.floor(this.#random.next() * MAX_LATENCY_MS), () => this.end(process, TERMINATED));
        await exit;
      },
      usage: async () => ({ memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] }),
      detach: async () => undefined,
    };
  }
}
