import { UnexpectedResponse } from '../errors.js';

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
