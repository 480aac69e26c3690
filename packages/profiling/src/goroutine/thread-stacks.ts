import type { Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import type { Runtime } from 'node:inspector';
import { isMainThread } from 'node:worker_threads';
import { withMainSession } from '../inspector/inspector-session.js';
import { READ_STACK } from '../inspector/read-stack.js';
import { WorkerSessions, type WorkerSession } from '../inspector/worker-sessions.js';
import type { CallFrame } from '../stack/source-positions.js';

/** A worker answers between two instructions of JavaScript, but not during a system call. */
const ANSWER_MS = 1_000;

export interface ThreadStack {
  readonly thread: string;
  /** Empty while the thread is idle; `undefined` if it has not answered. */
  readonly calls: readonly CallFrame[] | undefined;
}

/** What each worker does now. Only the main thread can ask them. @throws PROFILING_UNAVAILABLE */
export async function readWorkerStacks(clock: Clock): Promise<readonly ThreadStack[]> {
  if (!isMainThread) return [];
  return withMainSession(async (session) => {
    const sessions = new WorkerSessions(session);
    await sessions.attach();
    const read = async (worker: WorkerSession): Promise<ThreadStack> => ({
      thread: worker.threadName,
      calls: await readStack(worker, clock),
    });
    return Promise.all(sessions.workers.map(read));
  });
}

/** A busy worker evaluates the expression on top of its stack, so this needs neither a CPU profiler nor a pause. */
async function readStack(worker: WorkerSession, clock: Clock): Promise<readonly CallFrame[] | undefined> {
  const evaluate = (): Promise<unknown> =>
    worker.call('Runtime.evaluate', { expression: `${READ_STACK}(1)`, silent: true });
  const reply = await raceDeadline({ clock, timeoutMs: ANSWER_MS }, evaluate).catch(() => undefined);
  const text: unknown = (reply as Runtime.EvaluateReturnType | undefined)?.result.value;
  const calls: unknown = typeof text === 'string' ? JSON.parse(text) : undefined;
  return Array.isArray(calls) ? calls : undefined;
}
