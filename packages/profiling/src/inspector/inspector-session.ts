import { errorMessage } from '@steppe/values';
import type { Session } from 'node:inspector/promises';
import { isMainThread, threadId } from 'node:worker_threads';
import { profilingError } from '../errors.js';

export const MAIN_THREAD = 'main';
/** The label of the thread in which the profiler runs. */
export const OWN_THREAD: string = isMainThread ? MAIN_THREAD : `worker ${threadId}`;

/**
 * Opens a connection to the inspector of a thread. Each capture opens its own one; disconnecting it stops everything the
 * capture started.
 * @throws PROFILING_UNAVAILABLE
 */
export async function openSession(thread: 'own' | 'main' = 'own'): Promise<Session> {
  try {
    // Loaded on demand, so that Node.js without the inspector fails here and not when the agent starts.
    const inspector = await import('node:inspector/promises');
    const session = new inspector.Session();
    if (thread === 'own' || isMainThread) session.connect();
    else session.connectToMainThread();
    return session;
  } catch (error) {
    const message = `profiling is not available: ${errorMessage(error)}`;
    throw profilingError({ code: 'PROFILING_UNAVAILABLE' }, message, error);
  }
}

/** Uses the inspector of the main thread, which alone can trace and list the workers. @throws PROFILING_UNAVAILABLE */
export async function withMainSession<T>(use: (session: Session) => Promise<T>): Promise<T> {
  const session = await openSession('main');
  try {
    return await keepAlive(use(session));
  } finally {
    session.disconnect();
  }
}

/** An outstanding reply of the inspector does not keep a thread alive by itself. */
export function keepAlive<T>(reply: Promise<T>): Promise<T> {
  const timer = setInterval(() => undefined, 1_000);
  return reply.finally(() => clearInterval(timer));
}

/** The name of the thread that watches for stalls. */
export const STALL_THREAD = 'stall watch';
