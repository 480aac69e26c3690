import type { TaskGroup } from '@steppe/domain';
import { taskKind, type TaskKind } from '../task/task-lifecycle.js';
import type { TaskStart } from '../drivers/task-driver.js';
import type {
  AllocationHook,
  AttachedHook,
  AllocHookContext,
  TaskHookContext,
  TaskHook,
} from '../hooks/allocation-hook.js';
import type { HostObserver, SimulatedAgent, SimulatedHost, SimulatedProcess } from './simulated-host.js';

export interface InvariantsDeps {
  readonly group: TaskGroup;
  readonly host: SimulatedHost;
  readonly agent: SimulatedAgent;
  /** Collects what has gone wrong. */
  readonly violations: string[];
}

/** Observes one agent process through a hook and the simulated kernel, and reports violated invariants. */
export class LifecycleInvariants implements AllocationHook, HostObserver {
  readonly name = 'invariants';
  /** Hooks that have background work, by task; the allocation's has no name. */
  readonly open = new Set<string>();
  /** Processes that were told to stop apart from their group. */
  readonly stoppedAlone = new Set<SimulatedProcess | undefined>();
  readonly #deps: InvariantsDeps;
  /** Processes that were stopped together with their group. */
  readonly #stoppedTogether = new Set<SimulatedProcess | undefined>();
  /** When the hooks were told that a process stops; infinite while they think that it runs. */
  readonly #withdrawnMs = new Map<SimulatedProcess | undefined, number>();
  #groupWithdrawnMs = Number.POSITIVE_INFINITY;
  allocation: AllocHookContext | undefined;
  isConfirmed = false;
  skipsDelays = false;
  /** A shutdown of the machine waits neither for delays nor for hooks. */
  isHalting = false;

  constructor(deps: InvariantsDeps) {
    this.#deps = deps;
  }

  attach(allocation: AllocHookContext): AttachedHook {
    const { agent } = this.#deps;
    this.allocation = allocation;
    const close = (): void => void this.open.delete('');
    return {
      prepare: async () => {
        await agent.latency();
        this.open.add('');
        this.#groupWithdrawnMs = Number.POSITIVE_INFINITY;
      },
      stopping: async () => {
        await agent.latency();
        this.#groupWithdrawnMs = agent.clock.now();
      },
      ended: async () => {
        this.#require(this.#running().length === 0, 'the allocation has ended while a task runs');
        close();
      },
      release: close,
      forTask: (task) => this.#forTask(task),
    };
  }

  starting({ taskName, surroundings }: TaskStart): void {
    const { host } = this.#deps;
    this.#require(!host.isRunning(taskName), `${taskName} runs twice`);
    const namespace = surroundings?.network?.namespace;
    this.#require(namespace !== undefined && namespace === host.namespace, `${taskName} starts without its network`);
  }

  signalled(process: SimulatedProcess): void {
    if (this.isHalting) return;
    const { agent, group } = this.#deps;
    const delayMs = group.tasks.find(({ name }) => name === process.task)?.shutdownDelayMs ?? 0;
    const dueMs = (this.#withdrawnMs.get(process) ?? 0) + (this.skipsDelays ? 0 : delayMs);
    this.#require(agent.clock.now() >= dueMs, `${process.task} is signalled before its shutdown_delay is over`);
  }

  #forTask(task: TaskHookContext): TaskHook {
    const { agent, host } = this.#deps;
    const { name } = task;
    const open = async (): Promise<undefined> => {
      await agent.latency();
      this.open.add(name);
    };
    return {
      setUp: async () => this.#checkOrder(task),
      prepare: open,
      resume: open,
      started: async () => {
        const process = host.processes.get(name);
        this.#require(!this.#withdrawnMs.has(process), `${name} is announced twice, or before it has started`);
        const { startedAtMs } = task.state();
        // The grace period of checks counts from here.
        this.#require(startedAtMs >= (process?.startedMs ?? Number.NaN), `${name} has the start time of another run`);
        this.#withdrawnMs.set(process, Number.POSITIVE_INFINITY);
        await agent.latency();
      },
      stopping: async () => {
        const process = host.processes.get(name);
        const isWithGroup = !this.isHalting && !this.stoppedAlone.has(process);
        if (host.isRunning(name) && isWithGroup) this.#checkGroupDelay(task, process);
        await agent.latency();
        this.#withdrawnMs.set(process, agent.clock.now());
      },
      release: () => void this.open.delete(name),
    };
  }

  #checkGroupDelay({ name }: TaskHookContext, process: SimulatedProcess | undefined): void {
    const { agent, group } = this.#deps;
    const dueMs = this.#groupWithdrawnMs + (this.skipsDelays ? 0 : (group.shutdownDelayMs ?? 0));
    this.#require(agent.clock.now() >= dueMs, `${name} stops before the shutdown_delay of its group is over`);
    this.#stoppedTogether.add(process);
  }

  #checkOrder(task: TaskHookContext): void {
    const { host } = this.#deps;
    const kind = taskKind(task.task());
    const latest = ({ name }: TaskHookContext): SimulatedProcess | undefined => host.processes.get(name);
    const isCurrent = (other: TaskHookContext): boolean => latest(other)?.boot === host.boot;
    const hasStarted = (other: TaskHookContext): boolean =>
      other.state().state === 'dead' || (isCurrent(other) && !this.#stoppedTogether.has(latest(other)));
    const before = (holds: (other: TaskHookContext) => boolean, ...kinds: readonly TaskKind[]): void => {
      for (const other of this.allocation?.tasks() ?? []) {
        if (kinds.includes(taskKind(other.task()))) this.#require(holds(other), `${task.name} precedes ${other.name}`);
      }
    };
    if (kind === 'poststop') {
      this.#require(
        this.#running().every((name) => name.startsWith('poststop')),
        `${task.name} starts too early`,
      );
      return;
    }
    before((other) => latest(other) === undefined, 'poststop');
    const isLost = latest(task) !== undefined && !isCurrent(task) && latest(task)?.exit?.signal !== 0;
    this.#require(this.isConfirmed || !isLost || this.#hasRunSinceBoot, `${task.name} starts unconfirmed`);
    if (kind.startsWith('prestart')) return;
    before((other) => isCurrent(other) && latest(other)?.exit?.exitCode === 0, 'prestart');
    before(hasStarted, 'prestart sidecar');
    if (kind !== 'main') before(hasStarted, 'main');
  }

  get #hasRunSinceBoot(): boolean {
    const { host } = this.#deps;
    return [...host.processes.values()].some(({ boot }) => boot === host.boot);
  }

  #running(): readonly string[] {
    const { host } = this.#deps;
    return [...host.processes.keys()].filter((name) => host.isRunning(name));
  }

  #require(holds: boolean, violation: string): void {
    if (!holds && this.#deps.agent.isAlive) this.#deps.violations.push(violation);
  }
}
