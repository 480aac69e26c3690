import { ConnectionFailed, UnexpectedResponse, type ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { LiveText } from '../deployment/live-text.js';
import { formatBytes } from '../format/bytes.js';
import { oneLine } from '../format/control-characters.js';
import type { CliIo } from '../shared/cli-io.js';
import { isRefusal } from '../shared/is-refusal.js';
import { sendSteppeOnly } from '../shared/steppe-only.js';
import type { Upload } from './upload.js';

const BAR_WIDTH = 30;
/** Long enough for the election of a leader. */
const RETRY = { backoff: { baseMs: 500, maxMs: 8_000 }, maxAttempts: 6 };
const TRANSIENT: ReadonlySet<number> = new Set([500, 502, 503, 504]);

/** Uploads into the client's namespace whatever it does not have yet. */
export async function sendUploads(client: ApiClient, uploads: readonly Upload[], io: CliIo): Promise<void> {
  for (const upload of uploads) {
    const label = `${oneLine(upload.name)} (${formatBytes(upload.size)})`;
    let hasAnswered = false;
    // An upload can be repeated safely. An agent that was never reached is not worth waiting for.
    const isRetryable = (error: unknown): boolean =>
      hasAnswered &&
      (error instanceof UnexpectedResponse ? TRANSIENT.has(error.status) : error instanceof ConnectionFailed);
    const onRetry = (error: unknown): void => {
      // Quoting a failed connection would make the command end with its advice.
      const reason = error instanceof ConnectionFailed ? 'the connection has failed' : oneLine(errorMessage(error));
      io.writeError(`Retrying ${label}: ${reason}\n`);
    };
    try {
      await retry({ ...RETRY, clock: new SystemClock(), isRetryable, onRetry }, async () => {
        const isPresent = await sendSteppeOnly('uploads of local files', () => renew(client, upload));
        hasAnswered = true;
        if (isPresent) io.writeOut(`Skipping ${label}: the region has it\n`);
        else await send(client, upload, { label, io });
      });
    } catch (error) {
      throw new Error(`Error uploading ${label}: ${errorMessage(error)}`, { cause: error });
    }
  }
}

/** @returns whether the region has the upload */
async function renew(client: ApiClient, { digest, size }: Upload): Promise<boolean> {
  try {
    await client.put('/v1/upload/{digest}/renew', { digest, size });
    return true;
  } catch (error) {
    if (isRefusal(error, 'UPLOAD_NOT_FOUND')) return false;
    throw error;
  }
}

async function send(
  client: ApiClient,
  { digest, size, read }: Upload,
  { label, io }: { readonly label: string; readonly io: CliIo },
): Promise<void> {
  let live = io.isTerminal ? new LiveText(io) : undefined;
  async function* readWithProgress(): AsyncGenerator<Uint8Array> {
    let sent = 0;
    let shown = '';
    for await (const chunk of read()) {
      sent += chunk.length;
      const bar = progressBar(Math.min(1, sent / size));
      if (bar !== shown) live?.show(`Uploading ${label}`, bar);
      shown = bar;
      yield chunk;
    }
  }
  if (live === undefined) io.writeOut(`Uploading ${label}\n`);
  try {
    await client.upload('/v1/upload/{digest}', { digest, size }, readWithProgress());
    live?.end('✓', `Uploaded ${label}`, progressBar(1));
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 400) throw error;
    throw new Error(`${error.message}. If the files changed during the upload, try again.`, { cause: error });
  } finally {
    live?.stop();
    // After an early refusal, the transport may still read the body.
    live = undefined;
  }
}

const progressBar = (share: number): string =>
  `[${'='.repeat(Math.floor(share * BAR_WIDTH)).padEnd(BAR_WIDTH)}] ${Math.floor(share * 100)}%`;
