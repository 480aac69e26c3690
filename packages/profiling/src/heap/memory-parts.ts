import type { Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { isObject } from '@steppe/values/internal';
import { isMainThread, threadId } from 'node:worker_threads';
import { withMainSession } from '../inspector/inspector-session.js';
import { WorkerSessions } from '../inspector/worker-sessions.js';

/** A thread that is blocked outside JavaScript never answers. */
const THREAD_TIMEOUT_MS = 500;

/** The size of the heap of each other JavaScript thread; `undefined` for a thread that has not answered. */
export function readThreadHeaps(clock: Clock): Promise<readonly (number | undefined)[]> {
  const sizeOf = async (usage: Promise<unknown>): Promise<number | undefined> => {
    const reply = await raceDeadline({ clock, timeoutMs: THREAD_TIMEOUT_MS }, () => usage).catch(() => undefined);
    return isObject(reply) && typeof reply['totalSize'] === 'number' ? reply['totalSize'] : undefined;
  };
  return withMainSession(async (session) => {
    const sessions = new WorkerSessions(session);
    await sessions.attach();
    const others = sessions.workers.filter(({ threadName }) => threadName.split(' ')[1] !== `${threadId}`);
    const usages = others.map((worker) => worker.call('Runtime.getHeapUsage'));
    if (!isMainThread) usages.push(session.post('Runtime.getHeapUsage'));
    return Promise.all(usages.map(sizeOf));
  });
}

/**
 * Divides the resident memory that the samples do not explain, so that a heap profile adds up to the size of the process.
 * It adds up to more if pages are swapped out or were never written.
 * @param snapshotBytes - how much heap snapshots have enlarged the process
 */
export function memoryParts(
  { rss, heapTotal, heapUsed, arrayBuffers, external }: NodeJS.MemoryUsage,
  sampledBytes: number,
  threadHeaps: readonly (number | undefined)[],
  snapshotBytes: number,
): (readonly [name: string, bytes: number])[] {
  // The samples are an estimate, which can exceed the heap.
  const used = Math.max(heapUsed, sampledBytes);
  const known = [
    ['(buffers)', arrayBuffers],
    ['(external strings and data)', Math.max(0, external - arrayBuffers)],
    ['(heap not sampled)', used - sampledBytes],
    ['(heap unused)', Math.max(0, heapTotal - used)],
    ['(other threads)', threadHeaps.reduce<number>((sum, bytes = 0) => sum + bytes, 0)],
  ] as const;
  const rest = known.reduce((left, [, bytes]) => left - bytes, rss - sampledBytes);
  const ofSnapshots = Math.min(rest, snapshotBytes);
  return [
    ...known,
    ['(freed after heap snapshots)', ofSnapshots] as const,
    ['(native and other)', rest - ofSnapshots] as const,
  ].filter(([, bytes]) => bytes > 0);
}
