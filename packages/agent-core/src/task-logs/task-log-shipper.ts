import type { AllocHookContext, AttachedHook, TaskHook, TaskHookContext } from '@steppe/client';
import { removePath } from '@steppe/client/internal';
import type { TaskLogSink } from '@steppe/extension';
import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { raceDeadline, rateLimitedLogger } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { AllocationOutput } from './allocation-output.js';
import { CursorFile, type StoredAllocation } from './cursor-file.js';
import { Delivery } from './delivery.js';
import { TASK_LOG_METRICS } from './metrics.js';

export interface TaskLogShipperOptions {
  /** `undefined` on a transient node, whose undelivered output is lost when it stops. */
  readonly cursorFile: string | undefined;
  /** Keeps the log files of removed allocations. On their file system, and out of the reach of tasks. */
  readonly retainedDirectory: string;
  readonly rootOf: (allocId: string) => string;
}

export interface TaskLogShipperDeps {
  readonly sinks: readonly TaskLogSink[];
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const MAX_RETAINED_BYTES = 256 * 1_048_576;
const MAX_RETAINED_ALLOCATIONS = 1_024;
/** How long a stop waits for sinks that are behind. */
const FINISH_MS = 2_000;

/**
 * Follows the allocations of a node, and runs a delivery for each sink. Garbage collection never waits for a sink: the
 * files that one still needs are moved out of the allocation's directory, up to a limit.
 */
export class TaskLogShipper {
  readonly #options: TaskLogShipperOptions;
  readonly #deps: TaskLogShipperDeps;
  /** Retained ones are in the order of their removal. */
  readonly #allocations = new Map<string, AllocationOutput>();
  readonly #deliveries: ReadonlyMap<string, Delivery>;
  readonly #file: CursorFile;
  /** The sinks that the previous agent did not have. */
  #lateSinks: readonly string[] = [];
  #closed: Promise<void> | undefined;

  constructor(options: TaskLogShipperOptions, deps: TaskLogShipperDeps) {
    this.#options = options;
    // Tasks can cause most of these records.
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) };
    const allocations = this.#allocations;
    const onCommit = (hasMoved: boolean): Promise<void> => this.#handleCommit(hasMoved);
    this.#deliveries = new Map(
      deps.sinks.map((sink) => [sink.name, new Delivery(sink, { ...this.#deps, allocations, onCommit })]),
    );
    const content = () => ({
      sinks: this.#sinks,
      allocations: Array.from(allocations.values(), ({ stored }) => stored),
    });
    this.#file = new CursorFile(options.cursorFile, { ...this.#deps, content });
  }

  get #sinks(): string[] {
    return [...this.#deliveries.keys()];
  }

  /** Reads what an earlier agent has stored. Must precede {@link attach}. */
  async load(): Promise<void> {
    const { retainedDirectory, rootOf } = this.#options;
    const { sinks, allocations } = await this.#file.load();
    this.#lateSinks = this.#sinks.filter((name) => !sinks.includes(name));
    for (const stored of allocations) {
      if (!stored.isRetained && !existsSync(rootOf(stored.allocId))) continue;
      const allocation = this.#add(stored, this.#lateSinks);
      // The agent may have been killed during the move.
      if (stored.isRetained) await this.#moveFiles(allocation);
    }
    for (const id of await readdir(retainedDirectory).catch(() => [])) {
      if (this.#allocations.get(id)?.isRetained !== true) await this.#deleteFiles(id);
    }
    await this.#file.save();
  }

  start(): void {
    for (const delivery of this.#deliveries.values()) delivery.start();
  }

  /** As `AllocationHook.attach`. */
  attach(context: AllocHookContext): AttachedHook | undefined {
    const { id: allocId, isRestored } = context;
    const known = this.#allocations.get(allocId);
    // Its removal was interrupted.
    if (known?.isRetained === true && isRestored) return undefined;
    // A restore of the region has brought it back, with new logs.
    if (known?.isRetained === true) void this.#drop(known);
    const { namespace, jobId, taskGroup: group } = context.current().allocation;
    const stored = { namespace, jobId, group, allocId, isRetained: false, streams: [] };
    const allocation = this.#allocations.get(allocId) ?? this.#add(stored, isRestored ? this.#lateSinks : []);
    return { forTask: (task) => this.#attachTask(allocation, task) };
  }

  /** Saves the files that a sink still needs from the removal of an allocation. Never rejects. */
  async beforeRemoval(allocId: string): Promise<void> {
    const allocation = this.#allocations.get(allocId);
    if (allocation === undefined || allocation.isRetained) return;
    await allocation.queue
      .run(() => this.#retain(allocation))
      .catch((error: unknown) => this.#giveUp(allocation, error));
    await this.#enforceLimits();
  }

  /** Gives the sinks a moment to catch up, and ends the deliveries. */
  async finish(): Promise<void> {
    const deliveries = [...this.#deliveries.values()];
    await raceDeadline({ clock: this.#deps.clock, timeoutMs: FINISH_MS }, () =>
      Promise.all(deliveries.map((delivery) => delivery.finish())),
    ).catch(() => undefined);
    await Promise.all(deliveries.map((delivery) => delivery.abort()));
  }

  /** May be repeated. Never rejects. */
  close(): Promise<void> {
    return (this.#closed ??= this.#close());
  }

  async #close(): Promise<void> {
    await this.finish();
    if (this.#options.cursorFile === undefined) {
      for (const allocation of this.#allocations.values()) await this.#drop(allocation);
    }
    await this.#file.save();
  }

  #add(stored: StoredAllocation, lateSinks: readonly string[]): AllocationOutput {
    const options = { root: this.#options.rootOf(stored.allocId), sinks: this.#sinks, lateSinks };
    const allocation = new AllocationOutput(stored, options, this.#deps.clock);
    this.#allocations.set(allocation.id, allocation);
    return allocation;
  }

  #attachTask(allocation: AllocationOutput, task: TaskHookContext): TaskHook {
    const streams = allocation.streamsOf(task.name);
    for (const stream of streams) stream.task = task;
    this.#saveSoon();
    return {
      setUp: async () => {
        this.#logFailure(allocation, () => streams.forEach((stream) => stream.endRun()));
        this.#saveSoon();
      },
    };
  }

  async #retain(allocation: AllocationOutput): Promise<void> {
    const bytes = allocation.neededBytes();
    if (bytes === 0 || bytes > MAX_RETAINED_BYTES) return this.#drop(allocation);
    allocation.isRetained = true;
    this.#allocations.delete(allocation.id);
    this.#allocations.set(allocation.id, allocation);
    // First, because only this file tells the next agent whose logs these are.
    await this.#file.save();
    if (this.#allocations.get(allocation.id) === allocation) await this.#moveFiles(allocation);
  }

  async #moveFiles(allocation: AllocationOutput): Promise<void> {
    try {
      for (const stream of allocation.streams) stream.retainIn(join(this.#options.retainedDirectory, allocation.id));
      allocation.retainedBytes = allocation.neededBytes();
    } catch (error) {
      await this.#giveUp(allocation, error);
    }
  }

  #giveUp(allocation: AllocationOutput, error: unknown): Promise<void> {
    const fields = { alloc_id: allocation.id, error: errorMessage(error) };
    this.#deps.logger.warn('failed to keep task output for a sink', fields);
    return this.#drop(allocation);
  }

  /** Drops the retained allocations that were removed first. */
  async #enforceLimits(): Promise<void> {
    const retained = [...this.#allocations.values()].filter(({ isRetained }) => isRetained);
    let bytes = retained.reduce((sum, { retainedBytes }) => sum + retainedBytes, 0);
    const dropped: Promise<void>[] = [];
    for (const oldest of retained) {
      if (bytes <= MAX_RETAINED_BYTES && retained.length - dropped.length <= MAX_RETAINED_ALLOCATIONS) break;
      bytes -= oldest.retainedBytes;
      dropped.push(this.#drop(oldest));
    }
    this.#deps.metrics.setGauge(TASK_LOG_METRICS.retainedBytes, bytes);
    await Promise.all(dropped);
  }

  async #handleCommit(hasMoved: boolean): Promise<void> {
    if (hasMoved) this.#saveSoon();
    const done = [...this.#allocations.values()].filter(
      ({ isRetained, streams }) => isRetained && streams.every(({ isDone }) => isDone),
    );
    await Promise.all(done.map((allocation) => this.#drop(allocation)));
    await this.#enforceLimits();
  }

  /** Forgets an allocation at once, and reports what the sinks have not got of it. */
  async #drop(allocation: AllocationOutput): Promise<void> {
    this.#allocations.delete(allocation.id);
    this.#saveSoon();
    for (const [sink, delivery] of this.#deliveries) {
      for (const stream of allocation.streams) {
        this.#logFailure(allocation, () => delivery.reportGap(stream, 'collection', stream.unreadBytes(sink)));
      }
    }
    if (allocation.isRetained) await this.#deleteFiles(allocation.id);
  }

  async #deleteFiles(allocId: string): Promise<void> {
    try {
      await removePath(join(this.#options.retainedDirectory, allocId));
    } catch (error) {
      this.#deps.logger.warn('failed to delete task output', { alloc_id: allocId, error: errorMessage(error) });
    }
  }

  /** The timer must not outlast the agent. */
  #saveSoon(): void {
    if (this.#closed === undefined) this.#file.saveSoon();
  }

  /** A log directory that cannot be read must fail neither a task nor a removal. */
  #logFailure({ id }: AllocationOutput, action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#deps.logger.warn('failed to list task output', { alloc_id: id, error: errorMessage(error) });
    }
  }
}
