import type { Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { Profiler } from 'node:inspector';
import { isMainThread } from 'node:worker_threads';
import { captureTime, type CaptureEnds } from '../inspector/capture-time.js';
import { openSession, OWN_THREAD, STALL_THREAD } from '../inspector/inspector-session.js';
import { WorkerSessions, type WorkerSession } from '../inspector/worker-sessions.js';

/** Maximum time for a worker to return its samples; one that is stuck outside JavaScript never does. */
const COLLECT_MS = 5_000;

export interface CpuCaptureOptions {
  readonly durationMs: number;
  /** The sampling interval. */
  readonly intervalMs: number;
}

/** The samples of one JavaScript thread. */
export interface ThreadCpuProfile {
  /** `main`, or the number and name of a worker. */
  readonly thread: string;
  readonly profile: Profiler.Profile;
}

export interface CpuCapture {
  /** The thread of the capture comes first. */
  readonly threads: readonly ThreadCpuProfile[];
  /** The workers that have exited or did not answer, whose samples are lost. */
  readonly missed: readonly string[];
}

/**
 * Samples this thread for the given time, and from the main thread also all workers. Workers that start during the capture
 * are included. Rejects with the signal's reason as soon as it aborts.
 * In either case, nothing keeps running.
 */
export async function captureCpu(
  { durationMs, intervalMs }: CpuCaptureOptions,
  ends: CaptureEnds,
): Promise<CpuCapture> {
  const { clock, signal } = ends;
  signal.throwIfAborted();
  const interval = Math.round(intervalMs * 1_000);
  const session = await openSession();
  try {
    const missed = new Set<string>();
    const workers = new WorkerSessions(session, (worker) => {
      if (!isSampled(worker)) return;
      missed.add(worker.threadName);
      startWorker(worker, interval);
    });
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval });
    await session.post('Profiler.start');
    if (isMainThread) await workers.attach();
    await captureTime(durationMs, ends);
    const collected = workers.workers.filter(isSampled).map((worker) => stopWorker(worker, clock));
    const { profile } = await session.post('Profiler.stop');
    const others = (await Promise.all(collected)).filter((each) => each !== undefined);
    for (const { thread } of others) missed.delete(thread);
    return { threads: [{ thread: OWN_THREAD, profile }, ...others], missed: [...missed] };
  } finally {
    session.disconnect();
  }
}

/** The stall watch is nearly always idle, and sampling it would double the cost of a capture. */
const isSampled = ({ threadName }: WorkerSession): boolean => !threadName.endsWith(` ${STALL_THREAD}`);

/** Not awaited, because a worker outside JavaScript answers late or never. Messages stay in order anyway. */
function startWorker(worker: WorkerSession, interval: number): void {
  const calls = [
    worker.call('Profiler.enable'),
    worker.call('Profiler.setSamplingInterval', { interval }),
    worker.call('Profiler.start'),
  ];
  // A worker that fails must not affect the others.
  for (const call of calls) call.catch(() => undefined);
}

async function stopWorker(worker: WorkerSession, clock: Clock): Promise<ThreadCpuProfile | undefined> {
  try {
    const result = await raceDeadline({ clock, timeoutMs: COLLECT_MS }, () => worker.call('Profiler.stop'));
    if (result === undefined) return undefined;
    return { thread: worker.threadName, profile: (result as Profiler.StopReturnType).profile };
  } catch {
    return undefined;
  }
}
