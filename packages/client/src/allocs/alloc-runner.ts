import type {
  Allocation,
  AllocReport,
  AssignedAllocation,
  CheckResult,
  NodeRegistration,
  SignedIdentity,
  Task,
  TaskGroup,
} from '@steppe/domain';
import { DEFAULT_IDENTITY, errorMessage, isServerTerminal, wasSetUp } from '@steppe/domain';
import type { Clock, Logger, Random } from '@steppe/runtime';
import { Deferred, sleep } from '@steppe/runtime';
import type { TaskDriver, TaskStart, TaskUsage } from '../drivers/task-driver.js';
import type { ClientError } from '../errors.js';
import { clientError, taskUnknown } from '../errors.js';
import type { Handovers } from '../handover/handovers.js';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import { AttachedHooks } from '../hooks/attached-hooks.js';
import { hookFailure } from '../hooks/hook-failure.js';
import { HookedViews } from '../hooks/hooked-views.js';
import type { TaskHooks } from '../hooks/task-hooks.js';
import type { TextReader } from '../host/text-reader.js';
import { admitUsers } from './admit-users.js';
import type { AllocFolders } from './alloc-folders.js';
import type { NodeNetworks } from './alloc-network.js';
import { AllocNetwork, networkProblem } from './alloc-network.js';
import type { AllocRecord } from './alloc-record.js';
import { clientStatusOf } from './client-status.js';
import type { DeniedUsers } from './denied-users.js';
import { TASK_EVENTS } from './task-events.js';
import type { UntimedEvent } from './task-events.js';
import type { HostedTask } from './hosted-task.js';
import { restartPolicyOf, restartsOnSuccess } from './task-lifecycle.js';
import { TaskRunner } from './task-runner.js';
import { TaskSequence } from './task-sequence.js';
import { groupOf, taskOf, TaskStarts } from './task-starts.js';
import type { IdentityName } from './task-tokens.js';
import { TaskTokens } from './task-tokens.js';
import { TokenDelivery } from './token-delivery.js';
import { volumeProblem } from './volume-mounts.js';

export interface AllocRunnerDeps {
  readonly drivers: ReadonlyMap<string, TaskDriver>;
  /** Work around the tasks, in its order; default: none. */
  readonly hooks?: readonly AllocationHook[];
  /** Users that tasks must not run as; default: none. */
  readonly deniedUsers?: DeniedUsers;
  readonly folders: AllocFolders;
  /** Holds the allocation back until its predecessors have ended and there is room. */
  readonly handovers: Pick<Handovers, 'receive'>;
  readonly networks: NodeNetworks;
  /** Reads files of the node. */
  readonly read: TextReader;
  /** The node's registration. */
  readonly node: () => NodeRegistration;
  /** Part of the agent's environment that tasks may see. */
  readonly host: Readonly<Record<string, string>>;
  /** The cgroup that contains those of all tasks; default `nomad.slice`. */
  readonly parentCgroup?: string | undefined;
  /** Requests new identity tokens for an allocation's tasks. */
  readonly signIdentities: (
    allocation: Allocation,
    names: readonly IdentityName[],
  ) => Promise<readonly SignedIdentity[]>;
  /** Called on every change; resolves when the change is stored. */
  readonly onChange: (runner: AllocRunner) => Promise<void>;
  /** Resolves once the servers know the services of the allocation, or after a timeout; default: at once. */
  readonly reported?: (runner: AllocRunner, timeoutMs: number) => Promise<void>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

export interface AllocRunnerOptions {
  readonly maxKillTimeoutMs: number;
  /** The record stored before the agent restarted. */
  readonly record?: AllocRecord;
}

/** Selects the tasks of an allocation to restart. */
export interface TaskRestart {
  /** Its name; empty for those that run. */
  readonly task: string;
  readonly allTasks: boolean;
}

export interface TaskSignal {
  /** Its name; empty for those that run. */
  readonly task: string;
  /** Such as `SIGHUP`. */
  readonly signal: string;
}

/** Runs one allocation: the tasks of its group in their order, until all of them are dead. */
export class AllocRunner {
  readonly id: string;
  readonly #deps: AllocRunnerDeps;
  readonly #tasks: readonly TaskRunner[];
  readonly #sequence: TaskSequence;
  readonly #confirmed = new Deferred<void>();
  /** Ends the wait for predecessors and for room. */
  readonly #waiting = new AbortController();
  readonly #detached = new Deferred<void>();
  readonly #ended = new Deferred<void>();
  readonly #tokens: TaskTokens;
  readonly #delivery: TokenDelivery;
  readonly #network: AllocNetwork;
  readonly #starts: TaskStarts;
  readonly #views: HookedViews;
  readonly #hooks: AttachedHooks;
  readonly #taskHooks: ReadonlyMap<string, TaskHooks>;
  /** Why the allocation cannot run on this node; empty if it can. */
  readonly #refusal: string;
  #assigned: AssignedAllocation;
  #isReady = false;
  #isDetached = false;
  #stopping: Promise<void> | undefined;
  #isFinishing = false;
  #setUpDone: Promise<void> = Promise.resolve();

  constructor(assigned: AssignedAllocation, options: AllocRunnerOptions, deps: AllocRunnerDeps) {
    const { maxKillTimeoutMs, record } = options;
    this.id = assigned.allocation.id;
    this.#deps = deps;
    this.#assigned = assigned;
    const group = groupOf(assigned);
    const mayExist = Object.values(record?.tasks ?? {}).some(({ state }) => state.state !== 'dead');
    this.#network = new AllocNetwork({ allocId: this.id, group, before: record?.network, mayExist }, deps);
    // Tasks of an earlier agent may still run.
    const problem = group === undefined || record !== undefined ? undefined : networkProblem(group, deps.drivers);
    this.#refusal =
      problem === undefined
        ? ''
        : `Unable to add allocation due to error: failed to configure network manager: ${problem}`;
    this.#tasks = (problem === undefined ? (group?.tasks ?? []) : []).map(
      (task) =>
        new TaskRunner(
          { ...settingsOf(task, assigned), maxKillTimeoutMs, record: record?.tasks[task.name] },
          {
            ...deps,
            logger: deps.logger.named('alloc_runner.task_runner').with({ alloc_id: this.id }),
            driver: deps.drivers.get(task.driver),
            prepare: (options) => this.#prepare(task.name, options),
            resume: (options) => this.#resume(task.name, options),
            confirmed: this.#confirmed.promise,
            onChange: () => deps.onChange(this),
            onRunning: () => {
              void this.#delivery.started(task.name);
              void this.#hooksOf(task.name).started();
            },
            onStopping: () => {
              const hooks = this.#hooksOf(task.name);
              return hooks.isEmpty ? undefined : hooks.stopping();
            },
            onRelease: () => this.#hooksOf(task.name).release(),
          },
        ),
    );
    this.#sequence = new TaskSequence(this.#tasks);
    this.#delivery = new TokenDelivery(this.id, {
      ...deps,
      tasks: () => this.#tasks,
      tokenOf: (task, identity) => this.#tokens.of(task, identity),
    });
    this.#tokens = new TaskTokens(
      { allocId: this.id, renewals: record?.renewals },
      {
        ...deps,
        tasks: () => this.#tasks.filter(({ isDead }) => !isDead).map(({ task }) => task),
        sign: (names) => deps.signIdentities(this.#assigned.allocation, names),
        deliver: (task, renewed) => this.#delivery.renewed(task, renewed),
      },
    );
    this.#starts = new TaskStarts({
      ...deps,
      assigned: () => this.#assigned,
      network: this.#network,
      tokens: (task) => this.#delivery.begin(task),
    });
    this.#views = new HookedViews({
      ...deps,
      allocId: this.id,
      isRestored: record !== undefined,
      assigned: () => this.#assigned,
      network: this.#network,
      starts: this.#starts,
      tasks: this.#tasks,
      tokenOf: (task) => this.#tokens.of(task, DEFAULT_IDENTITY),
      memories: record?.hooks ?? {},
      end: (cause) => this.#end(cause),
      onChange: () => deps.onChange(this),
      reported: async (timeoutMs) => deps.reported?.(this, timeoutMs),
    });
    this.#hooks = new AttachedHooks({
      hooks: this.#tasks.length === 0 ? [] : (deps.hooks ?? []),
      allocation: (hook) => this.#views.allocation(hook),
      logger: deps.logger.named('alloc_runner').with({ alloc_id: this.id }),
    });
    this.#taskHooks = new Map(this.#views.tasks.map((task) => [task.name, this.#hooks.forTask(task)]));
    this.#tokens.take(assigned.identities);
    void this.ended.then(() => this.#tokens.stop());
    this.#follow(this.#tasks);
  }

  get assigned(): AssignedAllocation {
    return this.#assigned;
  }

  get group(): TaskGroup | undefined {
    return groupOf(this.#assigned);
  }

  /** Current status, as reported to the servers. */
  get report(): AllocReport {
    const taskStates = Object.fromEntries(this.#tasks.map(({ name, state }) => [name, state]));
    // Servers never place an allocation without tasks, but if one did, it would otherwise never end.
    if (this.#tasks.length === 0) {
      const clientDescription = this.#refusal || 'The job has no such task group';
      return { id: this.id, clientStatus: 'failed', clientDescription, taskStates };
    }
    const networkStatus = this.#network.status;
    return {
      id: this.id,
      ...clientStatusOf(Object.values(taskStates)),
      taskStates,
      ...(networkStatus === undefined ? {} : { networkStatus }),
      ...this.#hooks.report(),
    };
  }

  /** The latest results of its health checks. */
  get checks(): readonly CheckResult[] {
    return this.#hooks.checks();
  }

  /** Whether all its tasks are dead. */
  get isTerminal(): boolean {
    return this.#tasks.every(({ isDead }) => isDead);
  }

  /** Whether it has been told to end, or was deleted. */
  get isEnding(): boolean {
    return this.#stopping !== undefined || isServerTerminal(this.#assigned.allocation);
  }

  /** When its last task ended, in Unix milliseconds; 0 if none has. */
  get endedAtMs(): number {
    return Math.max(0, ...this.#tasks.map(({ state }) => state.finishedAtMs));
  }

  /** Resolves when all its tasks are dead and their network is removed. */
  get ended(): Promise<void> {
    return this.#ended.promise;
  }

  /** How long it may take to kill the tasks one after the other, in milliseconds. */
  get killTimeoutMs(): number {
    return this.#tasks.reduce((sum, task) => sum + (task.isDead ? 0 : task.killTimeoutMs), 0);
  }

  get record(): Omit<AllocRecord, 'acknowledged'> {
    const { allocation, job } = this.#assigned;
    const tasks = Object.fromEntries(this.#tasks.map(({ name, record }) => [name, record]));
    const network = this.#network.current;
    const hooks = this.#views.memories;
    return {
      allocation,
      job,
      tasks,
      renewals: this.#tokens.renewals,
      ...(network === undefined ? {} : { network }),
      ...(hooks === undefined ? {} : { hooks }),
    };
  }

  /** Runs the allocation in the background. @param options - `room`: resolves when the node has room for it */
  start({ room }: { readonly room?: Promise<void> | undefined } = {}): void {
    // Without tasks, nothing else would report the end.
    if (this.#tasks.length === 0) void this.#deps.onChange(this);
    this.#tokens.start();
    this.#setUpDone = this.#setUp(room);
  }

  /** Called when the servers confirm the allocation: tasks that could not be recovered may now be started again. */
  confirm(): void {
    this.#confirmed.resolve();
  }

  /**
   * Applies a change from the servers. The set of tasks never changes: a job version with other tasks gets a new
   * allocation.
   */
  update(assigned: AssignedAllocation): void {
    this.#assigned = assigned;
    const tasks = new Map(this.group?.tasks.map((task) => [task.name, task]));
    for (const runner of this.#tasks) {
      const task = tasks.get(runner.name);
      if (task !== undefined) runner.update(settingsOf(task, assigned));
    }
    this.confirm();
    const { allocation } = assigned;
    this.#tokens.take(assigned.identities);
    void this.#delivery.replace();
    this.#hooks.updated();
    if (isServerTerminal(allocation)) {
      // Servers no longer sign tokens for a stopped allocation.
      this.#tokens.stop();
      void this.stop({ noShutdownDelay: allocation.desiredTransition?.noShutdownDelay ?? false });
    }
    void this.#deps.onChange(this);
  }

  /**
   * Stops all tasks, the leader first and sidecars last. Poststop tasks still run, unless `withoutPoststop`. Resolves
   * when all tasks are dead or the runner is detached.
   */
  stop({ noShutdownDelay = false, withoutPoststop = false } = {}): Promise<void> {
    this.#waiting.abort();
    this.#stopping ??= this.#stop(noShutdownDelay);
    if (withoutPoststop) for (const task of this.#sequence.of('poststop')) void task.kill();
    return Promise.race([this.ended, this.#detached.promise]);
  }

  /** Stops all tasks, because the servers have deleted the allocation. */
  abandon(): Promise<void> {
    // Servers sign no tokens for a deleted allocation.
    this.#tokens.stop();
    return this.stop();
  }

  /** Detaches from the tasks, which keep running when the agent stops. */
  async detach(): Promise<void> {
    this.#isDetached = true;
    this.#waiting.abort();
    this.#tokens.stop();
    this.#detached.resolve();
    this.#network.cancel();
    for (const task of this.#tasks) task.detach();
    this.#hooks.release();
    await Promise.all([this.#setUpDone, this.#sequence.settled()]);
  }

  /** Current resource usage of running tasks, by name. */
  async usage(): Promise<Readonly<Record<string, TaskUsage>>> {
    const used = await Promise.all(this.#tasks.map(async (task) => [task.name, await task.usage()] as const));
    return Object.fromEntries(used.filter((entry): entry is [string, TaskUsage] => entry[1] !== undefined));
  }

  /**
   * Restarts the named task, or all running tasks, regardless of their restart policies. With `allTasks`, tasks that
   * have ended run again too, in lifecycle order. Resolves when the running tasks have ended.
   * @throws CLIENT_ALLOC_NOT_RUNNING, CLIENT_TASK_UNKNOWN, CLIENT_TASK_NOT_RUNNING
   */
  async restart({ task, allTasks }: TaskRestart): Promise<void> {
    if (allTasks) return this.#restartAll(TASK_EVENTS.restartSignaled('User requested all tasks to restart'));
    const who = task === '' ? 'running tasks' : 'task';
    const cause = TASK_EVENTS.restartSignaled(`User requested ${who} to restart`);
    const runners = this.#demandRunning(task);
    const isWhole = task === '' && this.#isNoticed;
    if (isWhole) await this.#withdraw();
    if (this.#isDetached) return;
    await Promise.all(runners.map((runner) => runner.restart(cause)));
    if (isWhole) await this.#runHooks();
  }

  /**
   * Sends a signal to the named task, or to all running tasks.
   * @throws CLIENT_ALLOC_NOT_RUNNING, CLIENT_TASK_UNKNOWN, CLIENT_TASK_NOT_RUNNING, DRIVER_SIGNAL_INVALID
   */
  async signal({ task, signal }: TaskSignal): Promise<void> {
    await Promise.all(this.#demandRunning(task).map((runner) => runner.signal(signal)));
  }

  /** @throws CLIENT_TASK_UNKNOWN */
  task(name: string): HostedTask {
    const task = this.#views.tasks.find((each) => each.name === name);
    if (task === undefined) throw taskUnknown(name);
    const definition = task.task();
    const hasOwnFiles = this.#starts.abilities(definition).fileSystem === 'own';
    return { definition, hasOwnFiles, state: task.state(), execute: (command) => task.execute(command) };
  }

  /** Returns the named task, running or not; without a name, all running tasks. */
  #demandRunning(name: string): readonly TaskRunner[] {
    const named = this.#tasks.filter((task) => task.name === name);
    if (name !== '' && named.length === 0) throw taskUnknown(name);
    const tasks = name === '' ? this.#tasks.filter(({ isRunning }) => isRunning) : named;
    if (tasks.length === 0) throw this.#notRunning();
    return tasks;
  }

  async #restartAll(cause: UntimedEvent): Promise<void> {
    if (!this.#isReady || this.#stopping !== undefined || this.#sequence.isEnding) throw this.#notRunning();
    // Poststop tasks have not run yet.
    const tasks = this.#sequence.beforePoststop;
    // No task may start before all have ended.
    this.#isReady = false;
    if (this.#isNoticed) await this.#withdraw();
    await Promise.all(tasks.map((task) => task.rewind(cause)));
    this.#isReady = await this.#runHooks();
    this.#tokens.resume();
    this.#follow(tasks);
    this.#advance();
  }

  #notRunning(): ClientError {
    return clientError(
      { code: 'CLIENT_ALLOC_NOT_RUNNING', allocId: this.id },
      `Allocation ${JSON.stringify(this.id)} is not running`,
    );
  }

  #follow(tasks: readonly TaskRunner[]): void {
    for (const { started, ended } of tasks) {
      void started.then(() => this.#advance());
      void ended.then(() => this.#advance());
    }
  }

  async #setUp(room: Promise<void> | undefined): Promise<void> {
    const { folders, handovers } = this.#deps;
    const { signal } = this.#waiting;
    const names = this.#tasks.map(({ name }) => name);
    const note = (event: UntimedEvent): void => this.#tasks.forEach((task) => task.note(event));
    if (this.#tasks.every(({ state }) => state.events.length === 0)) note(TASK_EVENTS.received());
    try {
      if (!this.isTerminal) await handovers.receive(this, { confirmed: this.#confirmed.promise, room, note, signal });
      if (signal.aborted || this.isTerminal) return;
      if (!wasSetUp(this.report)) note(TASK_EVENTS.setup());
      await folders.make(
        this.id,
        names,
        this.#tasks.map(({ task }) => task.resources?.secretsMb ?? 0),
      );
      if (!this.isTerminal) folders.disks?.install(this.id, names);
      const tasks = this.#tasks.map(({ task }) => ({ task, abilities: this.#starts.abilities(task) }));
      await admitUsers(folders, this.id, tasks);
      this.#isReady = (await this.#connect()) && (await this.#runHooks());
    } catch (error) {
      if (!signal.aborted) this.#failSetUp(`failed to build task directory: ${errorMessage(error)}`);
    } finally {
      this.#advance();
    }
  }

  /** Creates the network of the group. @returns whether that succeeded */
  async #connect(): Promise<boolean> {
    const { group } = this;
    if (group === undefined) return true;
    // The servers may have stopped the allocation in the meantime. Nobody would remove its network.
    if (this.isTerminal || this.#isDetached) return false;
    try {
      await this.#network.create(this.#assigned, group);
      // Must be stored before a task uses it.
      if (this.#network.current !== undefined) await this.#deps.onChange(this);
      return true;
    } catch (error) {
      // Nobody waits for it any more.
      if (this.isTerminal || this.#isDetached) return false;
      this.#failSetUp(`failed to setup alloc: pre-run hook "network" failed: ${errorMessage(error)}`);
      return false;
    }
  }

  /** Lets the hooks prepare the allocation. @returns whether that succeeded */
  async #runHooks(): Promise<boolean> {
    if (this.#hooks.isEmpty) return true;
    try {
      await this.#hooks.prepare();
      return true;
    } catch (error) {
      // Tasks that kept running while the agent restarted are worth more than what a hook adds.
      if (this.#tasks.some(({ state }) => state.state === 'running')) {
        this.#deps.logger.warn('failed to prepare a running allocation', {
          alloc_id: this.id,
          error: errorMessage(error),
        });
        return true;
      }
      this.#failSetUp(`failed to setup alloc: ${errorMessage(error)}`);
      return false;
    }
  }

  #failSetUp(reason: string): void {
    this.#deps.logger.warn('failed to set up allocation', { alloc_id: this.id, error: reason });
    for (const task of this.#tasks) task.fail(TASK_EVENTS.setupFailure(reason));
  }

  /** Ends the hooks, and removes the network and the secrets, after the last task. */
  async #finish(): Promise<void> {
    this.#isFinishing = true;
    this.#waiting.abort();
    if (!this.#hooks.isEmpty) await this.#hooks.ended();
    if (this.#network.isPresent) {
      await this.#network.remove();
      void this.#deps.onChange(this);
    }
    // Removing the allocation tries again.
    this.#deps.folders.discardSecrets?.(this.id).catch(() => undefined);
    this.#ended.resolve();
  }

  /** Decides the next step after a task has started or ended. */
  #advance(): void {
    if (this.#isDetached) return;
    this.#sequence.advance({ isReady: this.#isReady });
    if (this.isTerminal && !this.#isFinishing) void this.#finish();
  }

  /** Kills all tasks at once, including those that would still run afterwards. */
  #end(cause: UntimedEvent): void {
    for (const task of this.#sequence.of('poststop')) void task.kill(cause);
    this.#sequence.endAll(() => cause, { noShutdownDelay: true });
  }

  async #stop(noShutdownDelay: boolean): Promise<void> {
    if (this.#isNoticed) await this.#withdraw({ noShutdownDelay });
    if (!this.#isDetached) {
      this.#hooks.killing();
      this.#sequence.endAll(undefined, { noShutdownDelay });
    }
    this.#advance();
  }

  /** Whether others may need time to notice that the tasks will be stopped. */
  get #isNoticed(): boolean {
    return !this.#hooks.isEmpty || (this.group?.shutdownDelayMs ?? 0) > 0;
  }

  /** Withdraws the services of the group, and gives their callers time to notice. */
  async #withdraw({ noShutdownDelay = false } = {}): Promise<void> {
    const over = Promise.race([this.ended, this.#detached.promise]);
    if (!this.#hooks.isEmpty) await Promise.race([this.#hooks.stopping(), over]);
    const delayMs = noShutdownDelay ? 0 : (this.group?.shutdownDelayMs ?? 0);
    if (delayMs === 0 || !this.#tasks.some(({ state }) => state.state === 'running')) return;
    const end = new AbortController();
    void over.then(() => end.abort());
    await sleep(this.#deps.clock, delayMs, end).catch(() => undefined);
  }

  /** Prepares the next start of a task. Rejects with CLIENT_HOOK_FAILED, or with any error to end the task. */
  async #prepare(name: string, { signal }: { readonly signal: AbortSignal }): Promise<TaskStart> {
    const { deniedUsers, drivers, node } = this.#deps;
    const { allocation } = this.#assigned;
    const { group, task } = taskOf(this.#assigned, name);
    if (deniedUsers !== undefined && (await deniedUsers.includes(task))) {
      throw hookFailure(
        TASK_EVENTS.hookFailed('validate', `running as user ${JSON.stringify(task.user)} is disallowed`),
        'stop',
      );
    }
    const start = await this.#starts.build(name);
    const problem = volumeProblem({ allocation, group, task, node: node() }, drivers.get(task.driver));
    if (problem !== undefined) throw hookFailure(TASK_EVENTS.hookFailed('volumes', problem), 'stop');
    const hooks = this.#hooksOf(name);
    if (!hooks.prepares) return start;
    const added = await hooks.prepare({ env: start.env, signal });
    // Downloads may have taken long enough for the tokens to be renewed.
    return this.#starts.build(name, added);
  }

  /** Builds the start parameters of a task that may be running already. */
  async #resume(name: string, { signal }: { readonly signal: AbortSignal }): Promise<TaskStart> {
    const start = await this.#starts.build(name);
    const hooks = this.#hooksOf(name);
    return !hooks.prepares ? start : this.#starts.build(name, await hooks.resume({ env: start.env, signal }));
  }

  #hooksOf(name: string): TaskHooks {
    const hooks = this.#taskHooks.get(name);
    if (hooks === undefined) throw new Error(`the allocation has no task ${JSON.stringify(name)}`);
    return hooks;
  }
}

const settingsOf = (task: Task, { allocation, job }: AssignedAllocation) => ({
  task,
  restartPolicy: restartPolicyOf(
    task,
    job.taskGroups.find(({ name }) => name === allocation.taskGroup),
  ),
  onSuccess: restartsOnSuccess(task, job),
});
