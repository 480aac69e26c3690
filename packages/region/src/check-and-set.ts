// A write can require that its object is still as the caller has read it. These checks run in the write's transaction.
import { regionError } from './errors.js';

/** The hash with which a caller requires that the object does not exist. */
const ABSENT = 'none';

/**
 * Checks an object that regions replicate. Its index would not do, because each region gives the copy its own, and a
 * caller reads the copy but writes to the authoritative region.
 * @param expected - `undefined` accepts any object
 * @throws CAS_CONFLICT
 */
export function requireHash(
  kind: string,
  stored: { readonly hash: string } | undefined,
  expected: string | undefined,
): void {
  if (expected === undefined || expected === (stored?.hash ?? ABSENT)) return;
  if (expected === ABSENT) throw regionError('CAS_CONFLICT', `the ${kind} exists already`);
  throw regionError(
    'CAS_CONFLICT',
    `the ${kind} has ${stored === undefined ? 'been deleted' : 'changed'} since it was read`,
  );
}

/**
 * Checks an object that belongs to one region.
 * @param expected - `undefined` accepts any index, and 0 requires that the object does not exist
 * @throws CAS_CONFLICT
 */
export function requireIndex(
  kind: string,
  stored: { readonly modifyIndex: number } | undefined,
  expected: number | undefined,
): void {
  const modifyIndex = stored?.modifyIndex ?? 0;
  if (expected === undefined || expected === modifyIndex) return;
  if (expected === 0) throw regionError('CAS_CONFLICT', `the ${kind} exists already`);
  throw regionError('CAS_CONFLICT', `the ${kind} has changed: its index is ${modifyIndex}, not ${expected}`);
}
