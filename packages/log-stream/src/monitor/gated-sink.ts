import { Gate } from '@steppe/runtime';
import { AbortScope, onAbort } from '@steppe/runtime/internal';
import type { ByteSink } from './byte-sink.js';

/** The sink of one stream. */
export interface GatedSink {
  /** Shut while the reader is slow, and closed when the stream is over. */
  readonly gate: Gate;
  /** Aborts with the stream's signal, or when the sink fails. */
  readonly over: AbortSignal;
  /** Called when a slow reader can accept data again. */
  onDrain?: () => void;
  /** Does nothing unless the gate is open. Never throws, because a log call or a timer may be the caller. */
  write(bytes: Uint8Array): void;
}

/** Runs a stream, and rejects with its error or with that of the sink. */
export async function streamTo(
  sink: ByteSink,
  signal: AbortSignal,
  run: (out: GatedSink) => Promise<void>,
): Promise<void> {
  const gate = new Gate();
  const failed = new AbortController();
  const scope = new AbortScope({ signals: [signal, failed.signal] });
  const write = (bytes: Uint8Array): void => {
    try {
      if (!gate.isOpen || sink.write(bytes)) return;
    } catch (error) {
      return failed.abort(error);
    }
    gate.shut();
    sink.onDrain(() => {
      gate.open();
      out.onDrain?.();
    });
  };
  const out: GatedSink = { gate, over: scope.signal, write };
  onAbort(scope.signal, () => gate.close());
  try {
    await run(out);
  } finally {
    scope.release();
    gate.close();
  }
  failed.signal.throwIfAborted();
}
