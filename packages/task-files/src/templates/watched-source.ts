import type { TaskApi, TaskApiReply } from '@steppe/client';
import type { TemplateSettings } from '@steppe/config';
import { Backoff, sleep, type Clock, type Random } from '@steppe/runtime';
import { withSignals } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { ConsulShare } from './shares/consul-shares.js';
import type { AllocationShare } from './shares/template-shares.js';

export interface WatchedSourceDeps {
  /** `onDidRestore` is optional, because Consul does not report restores. */
  readonly api: Pick<TaskApi, 'get'> & Partial<Pick<TaskApi, 'onDidRestore'>>;
  readonly share: Pick<AllocationShare, 'query'> & Pick<ConsulShare, 'blockingQuery'>;
  /** The latest token of the task; `undefined` without one. */
  readonly token: () => string | undefined;
  /** Pauses after failures. */
  readonly retry: Pick<TemplateSettings['nomadRetry'], 'backoffMs' | 'maxBackoffMs'>;
  /** Maximum duration of a blocking query. */
  readonly waitMs: number;
  readonly clock: Clock;
  readonly random: Random;
}

type WatchDeps = WatchedSourceDeps & {
  readonly signal: AbortSignal;
  readonly pollMs?: number | undefined;
  /** The parameters that say which servers may answer; default: any. */
  readonly consistency?: string;
  /**
   * Waits between reads that may not block; default: 30 s.
   * @param bytes - the size of the last reply
   */
  readonly waitToPoll?: (bytes: number) => Promise<void>;
  /** Sees each changed reply before the listener does. */
  readonly inspect?: (reply: TaskApiReply) => Promise<void>;
};

export interface SourceListener {
  /** @param body - `undefined` if there is no such object */
  readonly answered: (body: unknown) => void;
  /** @param attempts - how many have failed in a row */
  readonly failed: (reason: string, attempts: number) => void;
}

const NO_INDEX_MS = 2_000;
/** Poll interval for data for which the job has no blocking query left. */
const POLL_MS = 30_000;

/** Reads one URL of the API, and reads it again whenever it changes, until the signal is aborted. Never rejects. */
export async function watchSource(url: string, listener: SourceListener, deps: WatchDeps): Promise<void> {
  const { api, signal } = deps;
  while (!signal.aborted) {
    await withSignals([signal], async (epoch, scope) => {
      const unlisten = api.onDidRestore?.(() => scope.abort());
      await watchInEpoch(url, listener, { ...deps, signal: epoch });
      unlisten?.();
    });
  }
}

async function watchInEpoch(url: string, { answered, failed }: SourceListener, deps: WatchDeps): Promise<void> {
  const { api, clock, consistency = '&stale', inspect, random, retry, share, signal, token, waitMs } = deps;
  const { pollMs = NO_INDEX_MS, waitToPoll = () => sleep(clock, POLL_MS, { signal }) } = deps;
  const backoff = new Backoff({ baseMs: retry.backoffMs, maxMs: retry.maxBackoffMs, spread: [1, 1.25] }, random);
  let index = 0;
  let bytes = 0;
  let attempts = 0;
  const get = (query: string, end = signal): Promise<TaskApiReply> =>
    api.get(`${url}${consistency}${query}`, { token: token(), signal: end });
  const block = (end = signal, maxWaitMs = waitMs): Promise<TaskApiReply> =>
    get(`&index=${index}&wait=${Math.min(waitMs, maxWaitMs)}ms`, end);
  const read = async (): Promise<TaskApiReply> => {
    if (index !== 0) {
      const changed = await share.blockingQuery(block, signal);
      if (changed !== undefined) return changed;
      await waitToPoll(bytes);
    }
    return share.query(() => get(''), signal);
  };
  while (!signal.aborted) {
    try {
      const reply = await read();
      if (signal.aborted) return;
      if (reply.status !== 200 && reply.status !== 404) throw new Error(reply.body || `status ${reply.status}`);
      // A lower index is a change too: the servers have been restored from an older state.
      // A change of ACLs filters a list differently at the same index.
      if (reply.index !== index || index === 0 || reply.body.length !== bytes) {
        await inspect?.(reply);
        signal.throwIfAborted();
        answered(reply.status === 404 ? undefined : JSON.parse(reply.body));
      }
      bytes = reply.body.length;
      attempts = 0;
      backoff.reset();
      index = reply.index;
      // Without an index, the next request would not block.
      if (index === 0) await sleep(clock, pollMs, { signal });
    } catch (error) {
      if (signal.aborted) return;
      attempts += 1;
      failed(errorMessage(error), attempts);
      await sleep(clock, backoff.next(), { signal }).catch(() => undefined);
    }
  }
}
