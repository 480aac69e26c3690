import { Gate, type Clock } from '@steppe/runtime';
import type { ByteSink } from '../monitor/byte-sink.js';
import { FrameWriter } from '../monitor/frame-writer.js';
import { openLogFile } from './log-file-source.js';

/** Nomad reads its sources in chunks of this size, which determines the offsets of the frames. */
const PIECE_BYTES = 512;

export interface ExportOptions {
  /** Sends raw bytes instead of frames, and no heartbeats. */
  readonly plain: boolean;
  /** Ends the export early and frees all resources. */
  readonly signal: AbortSignal;
  readonly clock: Clock;
}

/**
 * Writes a finite or followed log in frames of 1024 bytes without an event; a timer flushes a partial frame every 200 ms.
 * The offset of a frame is the number of bytes read when it was started, in chunks of 512: 512, 1536, 2560 … Resolves at
 * the end of the data or when the signal aborts; rejects with errors of the source.
 */
export async function writeExport(
  source: AsyncIterable<Uint8Array>,
  sink: ByteSink,
  { plain, signal, clock }: ExportOptions,
): Promise<void> {
  const gate = new Gate();
  const onUnblocked = (): void => gate.open();
  const onAbort = (): void => gate.close();
  const frames = new FrameWriter({ plain, fileEvent: '', wholeCharacters: false }, { clock, sink, onUnblocked });
  const unblocked = async (): Promise<void> => {
    if (!frames.blocked || signal.aborted) return;
    gate.shut();
    await gate.passed();
  };
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    let read = 0;
    for await (const chunk of source) {
      for (let start = 0; start < chunk.length; start += PIECE_BYTES) {
        const piece = chunk.subarray(start, start + PIECE_BYTES);
        read += piece.length;
        for (let at = 0; at < piece.length && !signal.aborted; ) {
          await unblocked();
          at = frames.add(piece, at, read);
        }
      }
      if (signal.aborted) return;
    }
    await unblocked();
    if (!signal.aborted) frames.flush();
  } finally {
    signal.removeEventListener('abort', onAbort);
    frames.close();
  }
}

/**
 * Exports one file from the start to its current end.
 * @throws LOG_FILE_UNREADABLE
 */
export async function exportLogFile(path: string, sink: ByteSink, options: ExportOptions): Promise<void> {
  await writeExport(await openLogFile(path, options), sink, options);
}
