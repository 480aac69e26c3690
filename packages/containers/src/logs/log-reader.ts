import { finished } from 'node:stream/promises';
import type { LogResponse } from '../engine/engine.js';
import { FrameDecoder, logEntry, type LogEntry } from './log-decoder.js';
import { TerminalDecoder } from './terminal-decoder.js';

/**
 * Passes on the entries of an engine's log as they arrive. Rejects if the response is truncated.
 * @param onEntry - returns whether to continue
 * @returns whether the response has been read to its end
 */
export async function readLog(
  { body, hasFrames }: LogResponse,
  onEntry: (entry: LogEntry) => boolean,
): Promise<boolean> {
  const frames = new FrameDecoder();
  const terminal = new TerminalDecoder();
  let isWanted = true;
  // Iterating over the stream would join its chunks, whose boundaries the decoder of terminals needs.
  body.on('data', (chunk: Buffer) => {
    if (body.destroyed) return;
    try {
      isWanted = (hasFrames ? frames.add(chunk).map(logEntry) : terminal.add(chunk)).every(onEntry);
      if (!isWanted) body.destroy();
    } catch (error) {
      body.destroy(new Error('the log of the engine is malformed', { cause: error }));
    }
  });
  await finished(body).catch((error: unknown) => {
    if (isWanted) throw error;
  });
  return isWanted && terminal.end().every(onEntry);
}
