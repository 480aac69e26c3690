import { isUuid } from '@steppe/domain';
import { decodeJson } from '@steppe/domain/decoding/internal';
import type { Clock, Logger, Timer } from '@steppe/runtime';
import { CoalescingRunner, replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { readFile } from 'node:fs/promises';
import * as v from 'valibot';

const COUNT = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const POSITION = v.object({ number: COUNT, size: COUNT });
const STREAM = v.object({
  task: v.string(),
  stream: v.picklist(['stdout', 'stderr']),
  /** Size at which its files are rotated. */
  fileBytes: COUNT,
  /** The most that its files may hold together; absent until its task is known. */
  keptBytes: v.optional(COUNT),
  /** Where earlier runs of the task have ended. */
  breaks: v.array(POSITION),
  /** The first byte that a sink has not got. Without a position, that is the oldest byte left. */
  cursors: v.array(v.object({ sink: v.string(), position: v.optional(POSITION), resets: COUNT })),
});
const ALLOCATION = v.object({
  namespace: v.string(),
  jobId: v.string(),
  group: v.string(),
  allocId: v.pipe(v.string(), v.check(isUuid)),
  /** Whether it has been removed, and only its log files are left. */
  isRetained: v.boolean(),
  streams: v.array(STREAM),
});
const CONTENT = v.object({ format: v.literal(1), sinks: v.array(v.string()), allocations: v.array(ALLOCATION) });

export type StoredStream = v.InferOutput<typeof STREAM>;
export type StoredAllocation = v.InferOutput<typeof ALLOCATION>;
type Content = Omit<v.InferOutput<typeof CONTENT>, 'format'>;

interface CursorFileDeps {
  readonly content: () => Content;
  readonly clock: Clock;
  readonly logger: Logger;
}

const SAVE_MS = 5_000;

/** Stores how far each sink has got in each log. No method rejects: without the file, lines are only repeated. */
export class CursorFile {
  readonly #path: string | undefined;
  readonly #deps: CursorFileDeps;
  readonly #writes = new CoalescingRunner(() => this.#write());
  #timer: Timer | undefined;

  /** @param path - `undefined` on a node that keeps no state */
  constructor(path: string | undefined, deps: CursorFileDeps) {
    this.#path = path;
    this.#deps = deps;
  }

  async load(): Promise<Content> {
    try {
      if (this.#path !== undefined) return decodeJson(CONTENT, await readFile(this.#path, 'utf8'));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        const fields = { file: this.#path, error: errorMessage(error) };
        this.#deps.logger.error('failed to read the cursors of task log sinks, which start anew', fields);
      }
    }
    return { sinks: [], allocations: [] };
  }

  saveSoon(): void {
    this.#timer ??= this.#deps.clock.setTimer(SAVE_MS, () => void this.save());
  }

  save(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    return this.#writes.request();
  }

  async #write(): Promise<void> {
    if (this.#path === undefined) return;
    const { content, logger } = this.#deps;
    try {
      await replaceFile(this.#path, JSON.stringify({ format: 1, ...content() }), { flush: 'file' });
    } catch (error) {
      logger.warn('failed to save the cursors of task log sinks', { file: this.#path, error: errorMessage(error) });
    }
  }
}
