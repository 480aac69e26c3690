import { goQuote, parseGoBool } from '@steppe/values';
import { apiError } from '../errors/api-error.js';
import type { Query } from './query.js';

/** Parses a boolean parameter. @throws JOB_REQUEST_INVALID naming it */
export function flagParameter(query: Query, name: string, fallback = false): boolean {
  const given = query.get(name);
  const value = given === '' ? fallback : parseGoBool(given);
  if (value !== undefined) return value;
  throw apiError('JOB_REQUEST_INVALID', `Failed to parse value of ${goQuote(name)} (${given}) as a bool`);
}
