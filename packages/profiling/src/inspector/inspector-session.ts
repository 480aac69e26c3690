import { errorMessage } from '@steppe/values';
import type { Session } from 'node:inspector/promises';
import { profilingError } from '../errors.js';

/**
 * Opens a connection to the inspector of this thread. Each capture opens its own one; disconnecting it stops everything the
 * capture started.
 * @throws PROFILING_UNAVAILABLE
 */
export async function openSession(): Promise<Session> {
  try {
    // Loaded on demand, so that Node.js without the inspector fails here and not when the agent starts.
    const inspector = await import('node:inspector/promises');
    const session = new inspector.Session();
    session.connect();
    return session;
  } catch (error) {
    const message = `profiling is not available: ${errorMessage(error)}`;
    throw profilingError({ code: 'PROFILING_UNAVAILABLE' }, message, error);
  }
}
