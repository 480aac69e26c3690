import type { UploadLink } from '@steppe/client/internal';
import type { Clock } from '@steppe/runtime';
import { replaceFile, verifyDigest, withDeadline, type AbortScope } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { UploadFetcher } from './downloads.js';

const IDLE_TIMEOUT_MS = 60_000;

/** Fetches uploads in the agent, because the download program must not have the node's credentials. */
export function createUploadFetcher(link: UploadLink, clock: Clock): UploadFetcher {
  const reason = (): Error => new Error(`a server sent nothing for ${IDLE_TIMEOUT_MS / 1_000} seconds`);
  const idle = { clock, timeoutMs: IDLE_TIMEOUT_MS, reason };

  async function* extendDeadline(chunks: AsyncIterable<Uint8Array>, scope: AbortScope): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      scope.setDeadline(idle);
      yield chunk;
    }
  }

  return async ({ digest, allocation, path, signal }) => {
    const query = { allocId: allocation.id, minIndex: allocation.allocModifyIndex, digest };
    const problems = new Set<string>();
    for (const server of link.servers()) {
      try {
        return await withDeadline({ ...idle, signals: [signal] }, (attempt, scope) => {
          const chunks = extendDeadline(link.read(server, query, attempt), scope);
          const verified = verifyDigest(chunks, { digest }, (why) => new Error(`the upload is corrupt: ${why}`));
          return replaceFile(path, verified, { mode: 0o644, flush: 'none' });
        });
      } catch (error) {
        signal.throwIfAborted();
        problems.add(errorMessage(error));
      }
    }
    throw new Error([...problems].join('; ') || 'the node knows no server');
  };
}
