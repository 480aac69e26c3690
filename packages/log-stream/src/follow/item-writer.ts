import { Gate, type Clock, type Timer } from '@steppe/runtime';
import { textField } from '../format/text-value.js';
import type { FeedGap, FeedItem } from '../hub/record-queue.js';
import type { ByteSink } from '../monitor/byte-sink.js';
import { FrameWriter } from '../monitor/frame-writer.js';

/** The format of a stream of sequenced records. */
export type FollowEncoding =
  /** Frames of the monitor, or its plain lines; sequence numbers are not sent, and a gap is a line. */
  | 'frames'
  | 'plain'
  /** Server-sent events. */
  | 'events'
  /** One JSON object per line. */
  | 'ndjson';

export interface ItemWriter {
  /** Writes items; resolves when the reader can accept more or has disconnected. */
  write(items: readonly FeedItem[]): Promise<void>;
  /** Called after the last item. */
  end(): Promise<void>;
  /** Stops writing; a pending write resolves. */
  close(): void;
}

export interface ItemWriterDeps {
  readonly clock: Clock;
  readonly sink: ByteSink;
}

export function createItemWriter(
  encoding: FollowEncoding,
  { json }: { readonly json: boolean },
  deps: ItemWriterDeps,
): ItemWriter {
  switch (encoding) {
    case 'frames':
    case 'plain':
      return new FramedItems({ plain: encoding === 'plain', json }, deps);
    case 'events':
      return new TextItems({ itemText: eventOf, first: RETRY, heartbeat: ':\n\n' }, deps);
    case 'ndjson':
      return new TextItems({ itemText: objectOf, first: '', heartbeat: '{}\n' }, deps);
  }
}

const HEARTBEAT_MS = 1_000;
/** Tells readers to reconnect after one second. */
const RETRY = 'retry: 1000\n\n';

/** A gap as JSON with sorted keys. */
const gapJson = ({ from, to, lost, reason }: FeedGap): string => JSON.stringify({ from, lost, reason, to });
const gapObject = (gap: FeedGap): string => `{"@gap":${gapJson(gap)}}\n`;

const objectOf = (item: FeedItem): Uint8Array => (item.kind === 'line' ? item.line : Buffer.from(gapObject(item)));

/** Every line ending of event streams. Each could end a field, so log text is split at all of them. */
const LINE_ENDS = /\r\n|\r|\n/;

function eventOf(item: FeedItem): Uint8Array {
  if (item.kind === 'gap') return Buffer.from(`id: ${item.to}\nevent: gap\ndata: ${gapJson(item)}\n\n`);
  const text = Buffer.from(item.line.buffer, item.line.byteOffset, item.line.byteLength).toString().replace(/\n$/, '');
  const data = text.split(LINE_ENDS).map((line) => `data: ${line}\n`);
  return Buffer.from(`id: ${item.sequence}\n${data.join('')}\n`);
}

interface TextItemsOptions {
  readonly itemText: (item: FeedItem) => Uint8Array;
  readonly first: string;
  readonly heartbeat: string;
}

/** Writes items as complete texts immediately, with a heartbeat every second. */
class TextItems implements ItemWriter {
  readonly #options: TextItemsOptions;
  readonly #sink: ByteSink;
  readonly #gate = new Gate();
  readonly #beats: Timer;

  constructor(options: TextItemsOptions, { clock, sink }: ItemWriterDeps) {
    this.#options = options;
    this.#sink = sink;
    this.#beats = clock.setTicker(HEARTBEAT_MS, () => this.#beat());
    if (options.first !== '') this.#send(Buffer.from(options.first));
  }

  async write(items: readonly FeedItem[]): Promise<void> {
    await this.#gate.passed();
    if (this.#gate.isOpen) this.#send(Buffer.concat(items.map(this.#options.itemText)));
    await this.#gate.passed();
  }

  end(): Promise<void> {
    return this.#gate.passed();
  }

  close(): void {
    this.#beats.cancel();
    this.#gate.close();
  }

  #beat(): void {
    if (this.#gate.isOpen) this.#send(Buffer.from(this.#options.heartbeat));
  }

  #send(bytes: Uint8Array): void {
    if (this.#sink.write(bytes)) return;
    this.#gate.shut();
    this.#sink.onDrain(() => this.#gate.open());
  }
}

/** Writes items as lines in frames of the monitor, with the same timing. */
class FramedItems implements ItemWriter {
  readonly #json: boolean;
  readonly #gate = new Gate();
  readonly #frames: FrameWriter;

  constructor({ plain, json }: { readonly plain: boolean; readonly json: boolean }, { clock, sink }: ItemWriterDeps) {
    this.#json = json;
    this.#frames = new FrameWriter(
      { plain, fileEvent: 'log', wholeCharacters: true },
      { clock, sink, onUnblocked: () => this.#gate.open() },
    );
  }

  async write(items: readonly FeedItem[]): Promise<void> {
    for (const item of items) {
      const line = item.kind === 'line' ? item.line : Buffer.from(this.#json ? gapObject(item) : gapLine(item));
      for (let at = 0; at < line.length && !this.#gate.isClosed; ) {
        await this.#waitUntilUnblocked();
        at = this.#frames.add(line, at, 0);
      }
    }
    await this.#waitUntilUnblocked();
  }

  async end(): Promise<void> {
    await this.#waitUntilUnblocked();
    if (!this.#gate.isClosed) this.#frames.flush();
  }

  close(): void {
    this.#frames.close();
    this.#gate.close();
  }

  async #waitUntilUnblocked(): Promise<void> {
    if (!this.#frames.blocked) return;
    this.#gate.shut();
    await this.#gate.passed();
  }
}

/** The monitor's line for dropped records, with their sequence numbers. */
export const gapLine = ({ from, to, lost, reason }: Omit<FeedGap, 'kind'>): string =>
  `[WARN] Monitor dropped ${lost} logs during monitor request: from=${from} to=${to}${reason === undefined ? '' : textField('reason', reason)}\n`;
