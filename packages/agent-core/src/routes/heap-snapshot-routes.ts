import { apiError, chunks, defineRoute, type HttpRouteContribution, type Reply } from '@steppe/http';
import { AGENT } from '@steppe/http/schema';
import type { HeapSnapshotCost, Profiler } from '@steppe/profiling';
import { HEAP_SNAPSHOT_HEADERS } from '@steppe/profiling/internal';
import { sleep, type Clock, type Logger } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { PauseGuard } from '../lifecycle/pause-guard.js';
import { PAUSE_HEADER } from '../relay/relay-method.js';
import { targetQuery } from './target-query.js';

export interface HeapSnapshotRoutesDeps {
  readonly profiler: Pick<Profiler, 'heapSnapshot'>;
  /** One for each role of the agent, in the order in which they are asked. */
  readonly guards: readonly PauseGuard[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The time in which the head of the reply leaves the process. */
const FLUSH_MS = 250;
const HEAD_TIMEOUT_MS = 5_000;

/** `GET /v1/agent/pprof/heapsnapshot`: every object on the heap of an agent's main thread. */
export class HeapSnapshotRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #directory: string | undefined;
  readonly #deps: HeapSnapshotRoutesDeps;

  /** @param directory - holds a snapshot until it has been sent; default: the temporary directory */
  constructor({ directory }: { readonly directory: string | undefined }, deps: HeapSnapshotRoutesDeps) {
    this.#directory = directory;
    this.#deps = deps;
    this.routes = [
      defineRoute({
        path: '/v1/agent/pprof/heapsnapshot',
        methods: ['GET'],
        confidential: true,
        revealsSecrets: true,
        summary: "A heap snapshot for Chrome's developer tools. It pauses the agent, and holds all its secrets.",
        describes: { query: AGENT, reply: { media: 'application/octet-stream' } },
        commonParameters: true,
        acl: { requires: ['Mgmt', 'AgentDebug'], askedWhereAnswered: ['AgentDebug'], tokenErrors: 'denied' },
        parameters: (query) => {
          const target = targetQuery(query);
          if (target.nodeId !== '' && target.serverId !== '') throw apiError('TARGETS_CONFLICT');
          return target;
        },
        answeredBy: { kind: 'agent', name: (target) => target, unnamed: 'server' },
        handle: ({ signal }) => this.#reply(signal),
      }),
    ];
  }

  /** Replies before the pause, so that neither the caller nor a forwarding agent takes the silence for a failure. */
  #reply(signal: AbortSignal): Promise<Reply> {
    const { profiler, guards, clock, logger } = this.#deps;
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
      const snapshot = profiler.heapSnapshot({ directory: this.#directory, beforePause, signal });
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
}
