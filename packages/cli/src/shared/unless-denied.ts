import { UnexpectedResponse } from '@steppe/api';

/** `undefined` if the token lacks the permission, or the agent the route. */
export const unlessDenied = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && [403, 404].includes(error.status)) return undefined;
    throw error;
  });
