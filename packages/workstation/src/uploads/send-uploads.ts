import { ConnectionFailed, UnexpectedResponse, type ApiClient } from '@steppe/api';
import { isRefusal, sendSteppeOnly } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { formatBytes, oneLine } from '@steppe/values/internal';
import type { Session } from '../progress.js';
import type { Upload } from './upload.js';

/** Long enough for the election of a leader. */
const RETRY = { backoff: { baseMs: 500, maxMs: 8_000 }, maxAttempts: 6 };
const TRANSIENT: ReadonlySet<number> = new Set([500, 502, 503, 504]);

/** Uploads into the client's namespace whatever it does not have yet. */
export async function sendUploads(session: Session, uploads: readonly Upload[]): Promise<void> {
  const { client, report, signal } = session;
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
      report({ type: 'notice', message: `Retrying ${label}: ${reason}` });
    };
    try {
      await retry({ ...RETRY, clock: new SystemClock(), isRetryable, onRetry, signal }, async () => {
        const isPresent = await sendSteppeOnly('uploads of local files', () => renew(client, upload));
        hasAnswered = true;
        if (isPresent) report({ type: 'upload', label, state: 'skipped', share: 1 });
        else await send(session, upload, label);
      });
    } catch (error) {
      signal?.throwIfAborted();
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

async function send({ client, report, signal }: Session, { digest, size, read }: Upload, label: string): Promise<void> {
  let state: 'sending' | 'sent' | 'failed' = 'sending';
  let share = 0;
  async function* readWithProgress(): AsyncGenerator<Uint8Array> {
    for await (const chunk of read()) {
      share = Math.min(1, share + chunk.length / size);
      // After an early refusal, the transport may still read the body.
      if (state === 'sending') report({ type: 'upload', label, state, share });
      yield chunk;
    }
  }
  report({ type: 'upload', label, state, share });
  try {
    await client.upload('/v1/upload/{digest}', { digest, size }, readWithProgress(), { signal });
    [state, share] = ['sent', 1];
  } catch (error) {
    state = 'failed';
    if (!(error instanceof UnexpectedResponse) || error.status !== 400) throw error;
    throw new Error(`${error.message}. If the files changed during the upload, try again.`, { cause: error });
  } finally {
    report({ type: 'upload', label, state, share });
  }
}
