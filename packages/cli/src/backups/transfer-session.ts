import type { ApiClient } from '@steppe/api';
import type { Chunks, TransferSession } from '@steppe/operations/backups/internal';
import type { FlagValues } from '@steppe/values';
import { formatBytes } from '@steppe/values/internal';
import { eventPrinter } from '../app/event-printer.js';
import { LiveText } from '../deployment/live-text.js';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, type CLIENT_FLAGS } from '../shared/command.js';

const TERMINAL_INTERVAL_MS = 200;
const LOG_INTERVAL_MS = 10_000;

interface Source {
  readonly flags: FlagValues<typeof CLIENT_FLAGS>;
  readonly io: CliIo;
}

/** Prints how many bytes have passed: in place on a terminal, and otherwise in a line now and then. */
export async function* trackProgress(io: CliIo, label: string, chunks: Chunks): Chunks {
  const live = io.isTerminal ? new LiveText(io) : undefined;
  let [bytes, shownMs] = [0, Date.now()];
  if (live === undefined) io.writeOut(`${label}\n`);
  try {
    for await (const chunk of chunks) {
      bytes += chunk.length;
      yield chunk;
      if (Date.now() - shownMs < (live ? TERMINAL_INTERVAL_MS : LOG_INTERVAL_MS)) continue;
      shownMs = Date.now();
      if (live) live.show(label, formatBytes(bytes));
      else io.writeOut(`  ${formatBytes(bytes)}\n`);
    }
    live?.end('✓', label, formatBytes(bytes));
  } finally {
    live?.stop();
  }
}

/** Runs a restore or a move. Ctrl-C aborts its signal, so that it can release what it has not changed. */
export async function withTransfers<T>(
  { flags, io }: Source,
  use: (session: TransferSession) => Promise<T>,
): Promise<T> {
  const clientFor = (namespace: string): ApiClient => createCommandClient({ flags: { ...flags, namespace }, io });
  const stop = new AbortController();
  const stopListening = io.onInterrupt(() => stop.abort(new Error('The command was interrupted.')));
  try {
    return await use({
      client: createCommandClient({ flags, io }),
      clientFor,
      report: eventPrinter(io),
      signal: stop.signal,
      track: (label, chunks) => trackProgress(io, label, chunks),
    });
  } finally {
    stopListening();
    // This ends a restic that is still reading.
    stop.abort();
  }
}
