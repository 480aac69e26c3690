import type { AssignedAllocation, NodeRegistration } from '@steppe/domain';
import { DEFAULT_IDENTITY } from '@steppe/domain/internal';
import type { AllocDirs } from '../alloc-fs/alloc-dirs.js';
import type { AllocNetwork } from './alloc-network.js';
import type { AllocInput } from './alloc-phase.js';
import type { HookMemory, RememberingHook } from './hook-memory.js';
import { groupOf, type TaskStarts } from './task-starts.js';
import { clientError, taskUnknown } from '../errors.js';
import { HookInterpolation } from '../interpolation/hook-interpolation.js';
import type { RollingRestart } from '../restarts/rolling-restart.js';
import type { UntimedEvent } from '../task-events.js';
import type { Redaction } from '../task/redaction.js';
import type { TaskRunner } from '../task/task-runner.js';
import type { CurrentAllocation, AllocHookContext, TaskHookContext } from '../hooks/allocation-hook.js';
import type { SignIdentities } from '../hooks/identity-hook.js';

export interface HookContextsDeps {
  readonly allocId: string;
  readonly isRestored: boolean;
  readonly assigned: () => AssignedAllocation;
  readonly node: () => NodeRegistration;
  readonly directories: AllocDirs;
  readonly network: AllocNetwork;
  readonly starts: TaskStarts;
  readonly tasks: readonly TaskRunner[];
  /** The latest token of a task's identity. */
  readonly tokenOf: (task: string, identity: string) => string | undefined;
  readonly signIdentities: SignIdentities;
  readonly redaction: Redaction;
  /** `undefined` on a node without rolling restarts. */
  readonly rollingRestart: () => RollingRestart | undefined;
  readonly memory: HookMemory;
  /** Passes a request to the allocation's state machine. */
  readonly request: (input: AllocInput) => void;
  /** Called on every change; resolves when the change is stored. */
  readonly onChange: () => Promise<void>;
  /** Resolves once the servers know the services of the allocation, or after a timeout. */
  readonly reported: (timeoutMs: number) => Promise<void>;
}

/** One allocation and its tasks as hooks see them. */
export class HookContexts {
  readonly #deps: HookContextsDeps;
  readonly tasks: readonly TaskHookContext[];
  readonly #interpolation: HookInterpolation;

  constructor(deps: HookContextsDeps) {
    this.#deps = deps;
    this.#interpolation = new HookInterpolation({
      current: () => this.#current(),
      groupAddress: () => deps.network.current?.address ?? '',
      groupInterface: () => deps.network.current?.interfaceName,
      environment: (task) => deps.starts.environment(task),
      placement: () => deps.starts.placement(),
    });
    this.tasks = deps.tasks.map((runner) => this.#taskContext(runner));
  }

  /** @throws CLIENT_TASK_UNKNOWN */
  task(name: string): TaskHookContext {
    const task = this.tasks.find((each) => each.name === name);
    if (task === undefined) throw taskUnknown(name);
    return task;
  }

  /** Returns the allocation as the hook sees it. */
  allocation(hook: RememberingHook): AllocHookContext {
    const { allocId, isRestored, memory, network, onChange, redaction, reported, request } = this.#deps;
    return {
      id: allocId,
      isRestored,
      current: () => this.#current(),
      network: () => network.current,
      tasks: () => this.tasks,
      interpolate: (text) => this.#interpolation.forGroup(text),
      references: () => this.#interpolation.references(),
      // The cause is also stored in the record of the allocation.
      restartUnhealthy: (cause) =>
        request({ kind: 'restart', restart: { cause: redaction.event(cause), allTasks: false, isFailure: true } }),
      end: (cause) =>
        request({ kind: 'stop', stop: { cause, isFailure: false, noShutdownDelay: true, poststop: 'skip' } }),
      changed: () => void onChange(),
      reported: async (timeoutMs) => {
        void onChange();
        await reported(timeoutMs);
      },
      recall: () => memory.recall(hook),
      remember: (value) => memory.remember(hook, value),
    };
  }

  #current(): CurrentAllocation {
    const assigned = this.#deps.assigned();
    const group = groupOf(assigned);
    // Without a group there are no tasks and no hooks.
    if (group === undefined) throw new Error('the job has no such task group');
    return { allocation: assigned.allocation, job: assigned.job, group, node: this.#deps.node() };
  }

  #taskContext(runner: TaskRunner): TaskHookContext {
    const { allocId, assigned, directories, redaction, request, rollingRestart, signIdentities, starts, tokenOf } =
      this.#deps;
    const { name } = runner;
    const restart = async (cause: UntimedEvent): Promise<void> => {
      runner.requireRunning();
      request({ kind: 'restartTask', name, cause, isFailure: false });
      await runner.stopped();
    };
    return {
      name,
      task: () => runner.task,
      state: () => runner.state,
      folders: () => directories.task(allocId, name),
      folderNames: () => starts.folderNames(runner.task, allocId),
      environment: () => starts.environment(name),
      interpolate: (text) => this.#interpolation.forTask(name, text, runner.running?.network),
      token: () => tokenOf(name, DEFAULT_IDENTITY),
      tokenOf: (identity) => tokenOf(name, identity),
      requestToken: async (identity) => {
        const [signed] = await signIdentities(assigned().allocation, [{ task: name, identity }]);
        return signed?.token;
      },
      running: () => runner.running,
      execute: async (command) => {
        const task = runner.requireRunning();
        if (task.execute !== undefined) {
          const env = await starts.buildEnvironmentWithTokens(name);
          return task.execute(env === undefined ? command : { ...command, env });
        }
        const { driver } = runner.task;
        const message = `the driver ${JSON.stringify(driver)} cannot run commands in its tasks`;
        throw clientError({ code: 'CLIENT_COMMAND_UNSUPPORTED', task: name }, message);
      },
      note: (event) => runner.note(event),
      restart,
      rollingRestart: async (cause, options = {}) => {
        const rolling = rollingRestart();
        if (rolling?.applies(runner.task) !== true) return restart(cause).then(() => 'restarted');
        runner.requireRunning();
        // The cause is stored in the record of the allocation.
        await rolling.add(name, redaction.event(cause), options);
        return 'queued';
      },
      restartInTurn: async (cause, isDue) => {
        const begin = (): void => request({ kind: 'restartTask', name, cause, isFailure: false });
        const rolling = rollingRestart();
        if (rolling?.applies(runner.task) === true) return rolling.takeTurn(begin, isDue);
        if (!isDue(false)) return false;
        begin();
        return true;
      },
      restartUnhealthy: (cause) => request({ kind: 'restartTask', name, cause, isFailure: true }),
      signal: (signal, reason) => runner.signal(signal, reason),
      fail: (cause) =>
        runner.dispatch({ kind: 'stop', stop: { goal: 'kill', isFailure: true, noShutdownDelay: false }, cause }),
    };
  }
}
