import type { AllocReport, CheckResult } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Redaction } from '../task/redaction.js';
import { TASK_EVENTS } from '../task-events.js';
import type {
  AllocationHook,
  AttachedHook,
  AllocHookContext,
  ServicesHealth,
  TaskHookContext,
} from './allocation-hook.js';
import { hookFailure, isHookFailure } from './hook-failure.js';
import { TaskHooks } from './task-hooks.js';

export interface AttachedHooksDeps {
  /** All hooks of the node, in their order. */
  readonly hooks: readonly AllocationHook[];
  /** The allocation as the hook sees it. */
  readonly allocation: (hook: AllocationHook) => AllocHookContext;
  readonly tasks: readonly TaskHookContext[];
  readonly redaction: Redaction;
  readonly logger: Logger;
}

interface Slot {
  readonly contribution: AllocationHook;
  /** `undefined` while the hook has nothing to do. */
  hook: AttachedHook | undefined;
  isSetUp: boolean;
  hasFailed?: boolean;
}

/** Calls the hooks of one allocation, in their order and one call at a time. */
export class AttachedHooks {
  readonly #deps: AttachedHooksDeps;
  readonly #slots: readonly Slot[];
  readonly #tasks: ReadonlyMap<string, TaskHooks>;
  readonly #queue = new SerialQueue();
  /** The signal of the latest `prepare`; `undefined` before it and after `stopping`. */
  #prepared: AbortSignal | undefined;
  #isReleased = false;

  constructor(deps: AttachedHooksDeps) {
    this.#deps = deps;
    this.#slots = deps.hooks.map((contribution) => ({ contribution, hook: undefined, isSetUp: false }));
    for (const slot of this.#slots) this.#attach(slot);
    const sources = this.#slots.map((slot) => ({
      name: slot.contribution.name,
      forTask: (task: TaskHookContext) => slot.hook?.forTask?.(task),
    }));
    this.#tasks = new Map(deps.tasks.map((task) => [task.name, new TaskHooks(task, sources)]));
  }

  forTask(name: string): TaskHooks {
    const hooks = this.#tasks.get(name);
    if (hooks === undefined) throw new Error(`the allocation has no task ${JSON.stringify(name)}`);
    return hooks;
  }

  /** Rejects with CLIENT_HOOK_FAILED. */
  prepare(signal: AbortSignal): Promise<void> {
    return this.#queue.run(async () => {
      this.#prepared = signal;
      await this.#prepare(this.#slots, signal);
    });
  }

  /** @param options - `isNewJob`: whether hooks that had nothing to do are asked again */
  updated({ isNewJob }: { readonly isNewJob: boolean }): void {
    if (this.#isReleased) return;
    this.#notify((hook) => hook.updated?.());
    for (const hooks of this.#tasks.values()) hooks.updated();
    if (isNewJob) void this.#queue.run(() => this.#attachLate());
  }

  /** Never rejects. */
  stopping(): Promise<void> {
    return this.#queue.run(async () => {
      this.#prepared = undefined;
      await this.#callEach(this.#slots, (hook) => hook.stopping?.());
    });
  }

  killing(): void {
    this.#notify((hook) => hook.killing?.());
  }

  /** Never rejects. */
  ended(): Promise<void> {
    this.#isReleased = true;
    return this.#queue.run(async () => {
      await this.#callEach(this.#slots, (hook) => hook.ended?.());
      await this.#callEach(this.#slots.toReversed(), (hook) => hook.tearDown?.());
    });
  }

  release(): void {
    const release = (): void => this.#notify((hook) => hook.release?.());
    this.#isReleased = true;
    release();
    // A call in progress may still start background work.
    if (this.#queue.isBusy) void this.#queue.run(async () => release());
  }

  /** Resolves when the calls so far have settled, including those for tasks. */
  async settled(): Promise<void> {
    await Promise.all([
      this.#queue.waitUntilDrained(),
      ...Array.from(this.#tasks.values(), (hooks) => hooks.settled()),
    ]);
  }

  report(): Partial<AllocReport> {
    return Object.assign({}, ...this.#ask((hook) => hook.report?.())) as Partial<AllocReport>;
  }

  checks(): readonly CheckResult[] {
    return this.#ask((hook) => hook.checks?.() ?? [])
      .flat()
      .map((check) =>
        check.status === 'failure' ? { ...check, output: this.#deps.redaction.text(check.output) } : check,
      );
  }

  /** The worst that any hook says. */
  servicesHealth(): ServicesHealth {
    const all = new Set(this.#ask((hook) => hook.servicesHealth?.(), ['failing']));
    return (['failing', 'unknown'] as const).find((health) => all.has(health)) ?? 'passing';
  }

  *secretValues(): Iterable<string> {
    for (const hooks of this.#tasks.values()) yield* hooks.secretValues();
  }

  #attach(slot: Slot): void {
    const { contribution } = slot;
    try {
      slot.hook = contribution.attach(this.#deps.allocation(contribution));
    } catch (error) {
      slot.hook = { setUp: () => Promise.reject(error) };
    }
  }

  async #attachLate(): Promise<void> {
    if (this.#isReleased) return;
    for (const slot of this.#slots.filter(({ hook }) => hook === undefined)) {
      this.#attach(slot);
      try {
        if (this.#prepared !== undefined) await this.#prepare([slot], this.#prepared);
      } catch (error) {
        const event = TASK_EVENTS.hookFailed(slot.contribution.name, errorMessage(error));
        for (const task of this.#deps.tasks) task.note(event);
      }
    }
    if (!this.#isReleased) for (const hooks of this.#tasks.values()) hooks.attach();
  }

  async #prepare(slots: readonly Slot[], signal: AbortSignal): Promise<void> {
    for (const slot of slots) {
      if (slot.hook === undefined || slot.isSetUp) continue;
      await attributeFailure(slot, (hook) => hook.setUp?.({ signal }));
      slot.isSetUp = true;
    }
    for (const slot of slots) if (!signal.aborted) await attributeFailure(slot, (hook) => hook.prepare?.({ signal }));
  }

  async #callEach(slots: readonly Slot[], call: (hook: AttachedHook) => Promise<void> | undefined): Promise<void> {
    for (const slot of slots) {
      try {
        if (slot.hook !== undefined) await call(slot.hook);
      } catch (error) {
        this.#warn(slot, error);
      }
    }
  }

  #notify(call: (hook: AttachedHook) => void): void {
    for (const slot of this.#slots) {
      try {
        if (slot.hook !== undefined) call(slot.hook);
      } catch (error) {
        this.#warn(slot, error);
      }
    }
  }

  /** Collects the hooks' answers. One that throws gives `instead`, and is logged once, because these calls are frequent. */
  #ask<T>(call: (hook: AttachedHook) => T, instead: readonly NoInfer<T>[] = []): readonly T[] {
    return this.#slots.flatMap((slot) => {
      try {
        return slot.hook === undefined ? [] : [call(slot.hook)];
      } catch (error) {
        if (slot.hasFailed !== true) this.#warn(slot, error);
        slot.hasFailed = true;
        return instead;
      }
    });
  }

  #warn({ contribution }: Slot, error: unknown): void {
    const { logger, redaction } = this.#deps;
    logger.warn('allocation hook failed', { hook: contribution.name, error: redaction.text(errorMessage(error)) });
  }
}

async function attributeFailure(slot: Slot, call: (hook: AttachedHook) => Promise<void> | undefined): Promise<void> {
  try {
    if (slot.hook !== undefined) await call(slot.hook);
  } catch (error) {
    if (isHookFailure(error)) throw error;
    const reason = `failed to setup alloc: pre-run hook "${slot.contribution.name}" failed: ${errorMessage(error)}`;
    throw hookFailure(TASK_EVENTS.setupFailure(reason), 'fail', error);
  }
}
