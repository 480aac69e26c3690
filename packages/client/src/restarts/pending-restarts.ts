import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import type { AllocHookContext } from '../hooks/allocation-hook.js';

const PENDING_RESTART = v.object({
  task: v.string(),
  /** The text of its event. */
  reason: v.string(),
  keepsServices: lenient.flag,
  /** When it stops waiting for a slot; `undefined` for never. */
  latestAtMs: lenient.optional(v.number()),
});
/** A restart that a task waits for. Times are Unix milliseconds. */
export type PendingRestart = Readonly<v.InferOutput<typeof PENDING_RESTART>>;

const STORED = lenient.object({
  restarts: lenient.list(PENDING_RESTART),
  slotUntilMs: lenient.optional(v.number()),
  isUntilHealthy: lenient.flag,
});

type Memory = Pick<AllocHookContext, 'recall' | 'remember'>;

/** The restarts that the tasks of an allocation wait for, and its slot. Both survive a restart of the agent. */
export class PendingRestarts {
  readonly #memory: Memory;
  readonly #restarts = new Map<string, PendingRestart>();
  #slotUntilMs: number | undefined;
  #isUntilHealthy: boolean;

  constructor(memory: Memory) {
    this.#memory = memory;
    const { restarts, slotUntilMs, isUntilHealthy } = decodeValue(STORED, memory.recall());
    this.#slotUntilMs = slotUntilMs;
    this.#isUntilHealthy = isUntilHealthy;
    for (const restart of restarts) this.#restarts.set(restart.task, restart);
  }

  get all(): readonly PendingRestart[] {
    return [...this.#restarts.values()];
  }

  /** The deadline of the allocation's slot, Unix milliseconds; `undefined` if it has none. */
  get slotUntilMs(): number | undefined {
    return this.#slotUntilMs;
  }

  /** Whether the slot is kept beyond its deadline. */
  get isUntilHealthy(): boolean {
    return this.#isUntilHealthy;
  }

  /** Merges a restart into the one that its task already waits for. Resolves when it is stored. */
  add(restart: PendingRestart): Promise<void> {
    const earlier = this.#restarts.get(restart.task) ?? restart;
    const latestAtMs = Math.min(earlier.latestAtMs ?? Infinity, restart.latestAtMs ?? Infinity);
    this.#restarts.set(restart.task, {
      ...earlier,
      keepsServices: earlier.keepsServices && restart.keepsServices,
      latestAtMs: latestAtMs === Infinity ? undefined : latestAtMs,
    });
    return this.#save();
  }

  /** @returns whether the task was waiting */
  drop(task: string): boolean {
    const wasPending = this.#restarts.delete(task);
    if (wasPending) void this.#save();
    return wasPending;
  }

  setSlot(untilMs: number | undefined, { isUntilHealthy = false } = {}): Promise<void> {
    this.#slotUntilMs = untilMs;
    this.#isUntilHealthy = isUntilHealthy;
    return this.#save();
  }

  #save(): Promise<void> {
    return this.#memory.remember({
      restarts: this.all,
      slotUntilMs: this.#slotUntilMs,
      isUntilHealthy: this.#isUntilHealthy,
    });
  }
}
