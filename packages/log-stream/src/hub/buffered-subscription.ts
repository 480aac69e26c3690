import { RecordQueueImpl, type QueueEvents } from './record-queue.js';
import type { LogSubscription, SubscribeOptions } from './subscription.js';

/** A queue as Nomad's monitor shows it: without numbers, and with a count of the lost records in place of gaps. */
export class BufferedSubscription implements LogSubscription {
  readonly queue: RecordQueueImpl;
  readonly #onReadable: SubscribeOptions['onReadable'];
  #dropped = 0;
  /** The count for the next report, which the reader gets at the next gap. */
  #reported = 0;

  constructor(options: SubscribeOptions, { onClose, onLoss }: QueueEvents) {
    const { json = false, location = false, onFull } = options;
    const count = (): void => {
      this.#dropped += 1;
      onLoss();
    };
    this.#onReadable = options.onReadable;
    this.queue = new RecordQueueImpl({ ...options, json, location }, { onClose, onLoss: count, onFull });
  }

  get size(): number {
    return this.queue.lines + Math.sign(this.#reported);
  }

  get dropped(): number {
    return this.#dropped;
  }

  take(): Uint8Array | undefined {
    let item = this.queue.take();
    while (item?.kind === 'gap' && this.#reported === 0) item = this.queue.take();
    if (item?.kind === 'line') return item.line;
    const count = this.#reported;
    this.#reported = 0;
    // Nomad: plain text without time and name, even between JSON lines.
    return count === 0 ? undefined : Buffer.from(`[WARN] Monitor dropped ${count} logs during monitor request\n`);
  }

  reportDropped(): void {
    if (this.#dropped === 0) return;
    const wasEmpty = this.size === 0;
    [this.#reported, this.#dropped] = [this.#reported + this.#dropped, 0];
    if (wasEmpty) this.#onReadable?.();
  }

  close(): void {
    this.queue.close();
    this.#reported = this.#dropped = 0;
  }
}
