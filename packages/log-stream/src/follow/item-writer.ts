import { textField } from '../format/text-value.js';
import type { FeedGap, FeedItem } from '../hub/record-queue.js';
import { FrameWriter, type FrameWriterDeps } from '../monitor/frame-writer.js';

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
  /** Stops the timers. */
  close(): void;
}

export function createItemWriter(
  encoding: FollowEncoding,
  { json }: { readonly json: boolean },
  deps: FrameWriterDeps,
): ItemWriter {
  switch (encoding) {
    case 'frames':
    case 'plain':
      return framedItems(encoding === 'plain', json, deps);
    case 'events':
      deps.out.write(Buffer.from(RETRY));
      return textItems((items) => Buffer.from(items.map(eventOf).join('')), ':\n\n', deps);
    case 'ndjson':
      return textItems((items) => Buffer.concat(items.map(objectOf)), '{}\n', deps);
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
const LINE_ENDS = /\r\n|\r|\n/g;
const DECODER = new TextDecoder('utf-8', { ignoreBOM: true });

function eventOf(item: FeedItem): string {
  if (item.kind === 'gap') return `id: ${item.to}\nevent: gap\ndata: ${gapJson(item)}\n\n`;
  const line = DECODER.decode(item.line);
  const text = line.endsWith('\n') ? line.slice(0, -1) : line;
  return `id: ${item.sequence}\ndata: ${text.replaceAll(LINE_ENDS, '\ndata: ')}\n\n`;
}

/** Writes items as complete texts immediately, with a heartbeat every second. */
function textItems(
  encode: (items: readonly FeedItem[]) => Uint8Array,
  heartbeat: string,
  { clock, out }: FrameWriterDeps,
): ItemWriter {
  const beats = clock.setTicker(HEARTBEAT_MS, () => out.write(Buffer.from(heartbeat)));
  return {
    write: async (items) => {
      await out.gate.passed();
      out.write(encode(items));
      await out.gate.passed();
    },
    end: () => out.gate.passed(),
    close: () => beats.cancel(),
  };
}

/** Writes items as lines in frames of the monitor, with the same timing. */
function framedItems(plain: boolean, json: boolean, deps: FrameWriterDeps): ItemWriter {
  const frames = new FrameWriter({ plain, fileEvent: 'log', wholeCharacters: true }, deps);
  const lineOf = (item: FeedItem): Uint8Array =>
    item.kind === 'gap' && !json ? Buffer.from(gapLine(item)) : objectOf(item);
  return {
    write: (items) => frames.write(Buffer.concat(items.map(lineOf)), 0),
    end: () => frames.end(),
    close: () => frames.close(),
  };
}

/** The monitor's line for dropped records, with their sequence numbers. */
export const gapLine = ({ from, to, lost, reason }: Omit<FeedGap, 'kind'>): string =>
  reason === undefined
    ? `[WARN] Monitor dropped ${lost} logs during monitor request: from=${from} to=${to}\n`
    : `[WARN] Monitor may have dropped logs during monitor request: from=${from} to=${to}${textField('reason', reason)}\n`;
