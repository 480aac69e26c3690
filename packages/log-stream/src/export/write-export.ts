import type { Clock } from '@steppe/runtime';
import type { ByteSink } from '../monitor/byte-sink.js';
import { FrameWriter } from '../monitor/frame-writer.js';
import { streamTo } from '../monitor/gated-sink.js';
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
export function writeExport(
  source: AsyncIterable<Uint8Array>,
  sink: ByteSink,
  { plain, signal, clock }: ExportOptions,
): Promise<void> {
  return streamTo(sink, signal, async (out) => {
    const frames = new FrameWriter({ plain, fileEvent: '', wholeCharacters: false }, { clock, out });
    try {
      let read = 0;
      for await (const chunk of source) {
        for (let start = 0; start < chunk.length; start += PIECE_BYTES) {
          const piece = chunk.subarray(start, start + PIECE_BYTES);
          await frames.write(piece, (read += piece.length));
        }
        if (out.over.aborted) return;
      }
      await frames.end();
    } finally {
      frames.close();
    }
  });
}

/**
 * Exports one file from the start to its current end.
 * @throws LOG_FILE_UNREADABLE
 */
export async function exportLogFile(path: string, sink: ByteSink, options: ExportOptions): Promise<void> {
  await writeExport(await openLogFile(path, options), sink, options);
}
