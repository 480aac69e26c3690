import { errorMessage, isSteppeError } from '@steppe/values';
import { connectionProblem } from '../engine/connection-problem.js';
import { engineStatus } from '../errors.js';

const MAX_LENGTH = 200;

/** Says in one line why a health check failed. */
export function engineProblem(error: unknown): string {
  if (isSteppeError(error, 'ENGINE_UNREACHABLE')) return connectionProblem(error.cause);
  const status = engineStatus(error);
  if (status === 0) return errorMessage(error);
  const text = errorMessage(error).replace('Error response from daemon: ', '');
  if (status === 404) return 'not a container engine: it responds with status 404';
  if (text.includes('HTTP request to an HTTPS server')) return 'the engine needs TLS, which is not configured';
  // Proxies respond with whole pages.
  return text.startsWith('<')
    ? `status ${status}`
    : `status ${status}: ${text.split('\n', 1)[0]?.slice(0, MAX_LENGTH)}`;
}
