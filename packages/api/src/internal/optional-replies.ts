import { UnexpectedResponse } from '../errors.js';
import { isRefusal } from './is-refusal.js';

/** `undefined` if the token lacks the permission, or the agent the route. */
export const unlessDenied = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && [403, 404].includes(error.status)) return undefined;
    throw error;
  });

export const unlessMissing = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
    throw error;
  });

/** `undefined` if the servers do not reach the node, as while its agent restarts. The refusal may be the cause of another error. */
export const unlessNodeAway = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    const cause = error instanceof Error ? error.cause : undefined;
    if (isRefusal(cause ?? error, 'NODE_UNREACHABLE')) return undefined;
    throw error;
  });
