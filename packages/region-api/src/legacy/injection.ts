import { apiError } from '@steppe/http';

/** Wraps a service for routes that are only reached if the agent has its role. */
export const ofRole =
  <T>(part: T | undefined) =>
  (): T => {
    if (part === undefined) throw apiError('ROLE_MISSING');
    return part;
  };
