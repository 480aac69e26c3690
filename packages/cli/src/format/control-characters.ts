import { printable } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';

/** Returns a function that decodes the chunks of a stream of UTF-8 as {@link printable} text. */
export function printableChunks(): (chunk: Uint8Array) => string {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  return (chunk) => printable(decoder.decode(chunk, { stream: true }));
}

const ESCAPE = '\u001b';
const COLOURS = new RegExp(`${ESCAPE}\\[[\\d;]{0,64}m`, 'g');

/** Makes the output of a task {@link printable}, and strips its colours. */
export const printableOutput = (text: string): string => printable(text.replace(COLOURS, ''));

/** Makes all text that commands write {@link printable}. Bytes are raw data, such as the logs of a task, and pass unchanged. */
export function withPrintableText(io: CliIo): CliIo {
  const safe = (output: string | Uint8Array): string | Uint8Array =>
    typeof output === 'string' ? printable(output) : output;
  return {
    ...io,
    writeOut: (output) => io.writeOut(safe(output)),
    writeError: (output) => io.writeError(safe(output)),
  };
}

/** Writes a stored value, which files and pipes must get exactly. Only a terminal gets it escaped. */
export function writeValue(io: Pick<CliIo, 'writeOut' | 'isTerminal'>, value: string): void {
  io.writeOut(io.isTerminal ? printable(value) : Buffer.from(value));
}

/** Makes all standard output a value, because scripts extract fields with templates. */
export const withExactValues = (io: CliIo): CliIo => ({
  ...io,
  writeOut: (output) => (typeof output === 'string' ? writeValue(io, output) : io.writeOut(output)),
});
