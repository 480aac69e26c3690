import type { Clock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { once } from 'node:events';
import type { Session } from 'node:inspector/promises';
import { captureTime, type CaptureEnds } from '../inspector/capture-time.js';
import { withMainSession } from '../inspector/inspector-session.js';

/** Excludes `node.http` and `node`, which slow down a busy agent by a factor of two or more. */
const CATEGORIES = ['v8', 'node.perf', 'node.environment', 'disabled-by-default-v8.gc'];
/** Time limit for writing the last events, which takes well below a tenth of a second. */
const COMPLETE_MS = 5_000;

export interface TraceOptions {
  readonly durationMs: number;
  /** Size of the events at which the trace ends early. */
  readonly maxBytes: number;
}

/**
 * Records trace events of the process and returns them as `{"traceEvents":[…]}`. A trace
 * that exceeds the limit has `"truncated":true` in its metadata. Rejects with the signal's reason as soon as it aborts. In
 * either case, nothing keeps running.
 */
export async function captureTrace(options: TraceOptions, ends: CaptureEnds): Promise<Uint8Array> {
  ends.signal.throwIfAborted();
  return withMainSession((session) => record(session, options, ends));
}

async function record(
  session: Session,
  { durationMs, maxBytes }: TraceOptions,
  { clock, signal }: CaptureEnds,
): Promise<Uint8Array> {
  const events: string[] = [];
  let bytes = 0;
  const full = new AbortController();
  session.on('NodeTracing.dataCollected', ({ params }) => {
    for (const event of params.value) {
      if (full.signal.aborted) return;
      const text = JSON.stringify(event);
      bytes += text.length + 1;
      if (bytes > maxBytes) full.abort(new Error('the trace is full'));
      else events.push(text);
    }
  });
  await session.post('NodeTracing.start', { traceConfig: { includedCategories: CATEGORIES } });
  try {
    await captureTime(durationMs, { clock, signal, enough: full.signal });
  } finally {
    await stop(session, clock);
  }
  const metadata = { truncated: full.signal.aborted, categories: CATEGORIES };
  return Buffer.from(`{"traceEvents":[${events.join(',')}],"metadata":${JSON.stringify(metadata)}}`);
}

/** Stops recording and waits for the recorded events to arrive. */
async function stop(session: Session, clock: Clock): Promise<void> {
  await withDeadline({ clock, timeoutMs: COMPLETE_MS }, async (signal) => {
    const complete = once(session, 'NodeTracing.tracingComplete', { signal }).catch(() => undefined);
    await session.post('NodeTracing.stop');
    await complete;
    // A worker is told of the completion before it gets the last events. They precede the next reply.
    await session.post('NodeTracing.getCategories');
  });
}
