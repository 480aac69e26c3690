import { apiError, type Query } from '@steppe/http';
import { goQuote, parseGoInt } from '@steppe/values';

export const CAS = {
  cas: { type: 'integer', minimum: 0, description: 'Writes only if the object still has this index.' },
} as const;

/**
 * Parses the check-and-set index of a write; `undefined` if the write is unconditional.
 * @param invalid - creates the error for a value that is not an index
 */
export function casParameter(
  query: Query,
  invalid = (reason: string): Error => apiError('CAS_INVALID', reason),
): number | undefined {
  if (!query.has('cas')) return undefined;
  const text = query.get('cas');
  const value = parseGoInt(text);
  if (value === undefined || value < 0n) {
    throw invalid(`strconv.ParseUint: parsing ${goQuote(text)}: invalid syntax`);
  }
  // An index above 2^53 cannot be represented exactly, but no state reaches it.
  return Number(value);
}
