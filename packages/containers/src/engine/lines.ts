import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { LineSplitter } from '@steppe/runtime/internal';
import type { Readable } from 'node:stream';
import * as v from 'valibot';

/**
 * Decodes newline-delimited JSON. Rejects with the reason of the signal when it aborts, and with the result of
 * `onError` when the stream is truncated.
 */
export async function* readJsonLines(
  stream: Readable,
  { signal, onError }: { readonly signal: AbortSignal; readonly onError: (error: unknown) => Error },
): AsyncGenerator<unknown, void> {
  const lines = new LineSplitter();
  const parse = (line: string): readonly unknown[] => (line.trim() === '' ? [] : [tryDecodeJson(v.unknown(), line)]);
  try {
    for await (const chunk of stream) for (const line of lines.push(Buffer.from(chunk))) yield* parse(line);
  } catch (error) {
    throw signal.aborted ? signal.reason : onError(error);
  }
  yield* parse(lines.takeRest({ isEnd: true }));
}
