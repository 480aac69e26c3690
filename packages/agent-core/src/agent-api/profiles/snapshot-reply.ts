import { chunks, type Reply } from '@steppe/http';
import type { HeapSnapshotCost, Profiler } from '@steppe/profiling';
import { HEAP_SNAPSHOT_HEADERS } from '@steppe/profiling/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { PauseGuard } from '../../lifecycle/pause-guard.js';
import { PAUSE_HEADER } from '../../relay/relay-method.js';

export interface SnapshotReplyDeps {
  /** The directory that holds a snapshot until it has been sent; `undefined` for the temporary one. */
  readonly directory: string | undefined;
  readonly profiler: Pick<Profiler, 'heapSnapshot'>;
  /** One for each role of the agent, in the order in which they are asked. */
  readonly guards: readonly PauseGuard[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The time in which the head of the reply leaves the process. */
const FLUSH_MS = 250;
const HEAD_TIMEOUT_MS = 5_000;

/** Replies before the pause, so that neither the caller nor a forwarding agent takes the silence for a failure. */
export function snapshotReply(deps: SnapshotReplyDeps, signal: AbortSignal): Promise<Reply> {
  const { profiler, guards, directory, clock, logger } = deps;
  return new Promise((resolve, reject) => {
    let hasReplied = false;
    const beforePause = async ({ pauseMs, memoryBytes }: HeapSnapshotCost): Promise<void> => {
      for (const guard of guards) await guard.prepare(pauseMs);
      hasReplied = true;
      // A snapshot that nobody reads would prevent all later ones.
      await raceDeadline({ clock, signals: [signal], timeoutMs: HEAD_TIMEOUT_MS }, () => {
        const headers = { ...HEAP_SNAPSHOT_HEADERS, [PAUSE_HEADER]: `${pauseMs}` };
        return new Promise<void>((onRead) => resolve(chunks(readBody(onRead), headers)));
      });
      logger.warn('pausing for a heap snapshot', { expected_ms: pauseMs, expected_memory_bytes: memoryBytes });
      await sleep(clock, FLUSH_MS, { signal });
    };
    const snapshot = profiler.heapSnapshot({ directory, beforePause, signal });
    async function* readBody(onRead: () => void): AsyncGenerator<Uint8Array> {
      onRead();
      yield* await snapshot;
    }
    snapshot.then(
      // A program's own profiler may not call `beforePause`.
      (stream) => resolve(chunks(stream, HEAP_SNAPSHOT_HEADERS)),
      (error: unknown) => {
        if (!hasReplied) reject(error);
        else if (!signal.aborted) logger.error('failed to take a heap snapshot', { error });
      },
    );
  });
}
