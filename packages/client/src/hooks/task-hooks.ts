import { identitiesOf } from '@steppe/domain/internal';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage, isSteppeError } from '@steppe/values';
import { tokenVariable } from '../identity/token-destinations.js';
import { TASK_EVENTS } from '../task-events.js';
import type { TaskStartContext, TaskHookContext, TaskHook, Variables } from './allocation-hook.js';
import { asHookFailure } from './hook-failure.js';
import type { TaskMount } from '../drivers/alloc-context.js';

export interface TaskHookSource {
  readonly name: string;
  readonly forTask: (task: TaskHookContext) => TaskHook | undefined;
}

interface Slot extends TaskHookSource {
  /** `undefined` while the hook has nothing to do. */
  hook: TaskHook | undefined;
  /** How far the hook has been called for the current run. */
  stage: 'idle' | 'prepared' | 'started';
  hasFailed?: boolean;
}

/** Calls the hooks of one task, in their order and one call at a time. */
export class TaskHooks {
  readonly #task: TaskHookContext;
  readonly #slots: readonly Slot[];
  readonly #queue = new SerialQueue();
  /** Whether the task runs, as far as the hooks are concerned. */
  #isStarted = false;
  /** Whether the event for a broken contract is being recorded. */
  #isFailing = false;

  constructor(task: TaskHookContext, sources: readonly TaskHookSource[]) {
    this.#task = task;
    this.#slots = sources.map((source) => ({ ...source, hook: undefined, stage: 'idle' }));
    this.attach();
  }

  /** Whether hooks can add variables. */
  get prepares(): boolean {
    return this.#slots.some(({ hook }) => hook?.prepare !== undefined || hook?.resume !== undefined);
  }

  /** Asks again the hooks that had nothing to do, and notifies new ones if the task is running. */
  attach(): void {
    for (const slot of this.#slots) {
      try {
        slot.hook ??= slot.forTask(this.#task);
      } catch (error) {
        slot.hook = { setUp: () => Promise.reject(error) };
      }
    }
    if (this.#isStarted) void this.started();
  }

  /** Rejects with CLIENT_HOOK_FAILED. */
  setUp({ signal }: Pick<TaskStartContext, 'signal'>): Promise<void> {
    return this.#queue.run(() => this.#untilFailure(signal, async (hook) => hook.setUp?.({ signal })));
  }

  references(): Variables {
    return Object.fromEntries(this.#ask((hook) => Object.entries(hook.references?.() ?? {})));
  }

  mounts(): readonly TaskMount[] {
    return this.#ask((hook) => hook.mounts?.() ?? []);
  }

  /** The secrets that the hooks declare, and the identity tokens in the environment. */
  *secretValues(): Iterable<string> {
    for (const slot of this.#slots) {
      try {
        yield* slot.hook?.secretValues?.() ?? [];
      } catch (error) {
        // The message of a broken contract has no values, so its own event may show it.
        if (isSteppeError(error, 'CONTRIBUTION_INVALID')) {
          if (this.#isFailing) continue;
          this.#failOnce(slot, error);
        }
        // The redaction then withholds the whole text.
        throw error;
      }
    }
    const env = this.#task.environment();
    for (const identity of identitiesOf(this.#task.task())) if (identity.env) yield env[tokenVariable(identity)] ?? '';
  }

  /** Prepares a start. Rejects with CLIENT_HOOK_FAILED. @returns variables for the task */
  prepare(start: TaskStartContext): Promise<Variables> {
    return this.#queue.run(async () => {
      let added: Variables = {};
      await this.#untilFailure(start.signal, async (hook, slot) => {
        added = { ...added, ...(await hook.prepare?.({ ...start, env: { ...start.env, ...added } })) };
        slot.stage = 'prepared';
      });
      return added;
    });
  }

  /** Prepares for a task that already runs. Never rejects. @returns variables that the task was started with */
  resume(start: TaskStartContext): Promise<Variables> {
    return this.#queue.run(async () => {
      let added: Variables = {};
      await this.#callEach(async (hook, slot) => {
        slot.stage = 'prepared';
        added = { ...added, ...(await hook.resume?.({ ...start, env: { ...start.env, ...added } })) };
      });
      return added;
    });
  }

  /** Notifies each hook once per run. Never rejects. */
  started(): Promise<void> {
    this.#isStarted = true;
    return this.#queue.run(() =>
      this.#callEach(async (hook, slot) => {
        const { stage } = slot;
        if (stage === 'started') return;
        slot.stage = 'started';
        // An update has attached the hook after the task was prepared.
        if (stage === 'idle') await hook.resume?.({ env: this.#task.environment(), signal: NEVER });
        await hook.started?.();
      }),
    );
  }

  updated(): void {
    this.#notify((hook) => hook.updated?.());
  }

  /** Notifies the hooks that have seen the run, once. Never rejects. */
  stopping(): Promise<void> {
    if (!this.#isStarted) return Promise.resolve();
    this.#isStarted = false;
    return this.#queue.run(() =>
      this.#callEach(async (hook, slot) => {
        if (slot.stage !== 'started') return;
        slot.stage = 'idle';
        await hook.stopping?.();
      }),
    );
  }

  release(): void {
    const release = (): void => this.#notify((hook) => hook.release?.());
    this.#isStarted = false;
    release();
    // A call in progress may still start background work.
    if (this.#queue.isBusy) void this.#queue.run(async () => release());
  }

  /** Resolves when the calls so far have settled. */
  settled(): Promise<void> {
    return this.#queue.waitUntilDrained();
  }

  async #untilFailure(signal: AbortSignal, call: (hook: TaskHook, slot: Slot) => Promise<void>): Promise<void> {
    for (const slot of this.#slots) {
      signal.throwIfAborted();
      try {
        if (slot.hook !== undefined) await call(slot.hook, slot);
      } catch (error) {
        throw asHookFailure(slot.name, error);
      }
    }
  }

  async #callEach(call: (hook: TaskHook, slot: Slot) => Promise<void>): Promise<void> {
    for (const slot of this.#slots) {
      try {
        if (slot.hook !== undefined) await call(slot.hook, slot);
      } catch (error) {
        this.#task.note(TASK_EVENTS.hookFailed(slot.name, errorMessage(error)));
      }
    }
  }

  /** Collects the hooks' answers. One that throws fails the task, which must not run with a part of them. */
  #ask<T>(call: (hook: TaskHook) => readonly T[]): readonly T[] {
    return this.#slots.flatMap((slot) => {
      try {
        return slot.hook === undefined ? [] : call(slot.hook);
      } catch (error) {
        this.#failOnce(slot, error);
        return [];
      }
    });
  }

  #failOnce(slot: Slot, error: unknown): void {
    if (slot.hasFailed === true) return;
    slot.hasFailed = true;
    // Later, because recording an event asks for the secrets again.
    queueMicrotask(() => {
      this.#isFailing = isSteppeError(error, 'CONTRIBUTION_INVALID');
      try {
        this.#task.fail(TASK_EVENTS.hookFailed(slot.name, errorMessage(error)));
      } finally {
        this.#isFailing = false;
      }
    });
  }

  #notify(call: (hook: TaskHook) => void): void {
    for (const { name, hook } of this.#slots) {
      try {
        if (hook !== undefined) call(hook);
      } catch (error) {
        this.#task.note(TASK_EVENTS.hookFailed(name, errorMessage(error)));
      }
    }
  }
}

const NEVER = new AbortController().signal;
