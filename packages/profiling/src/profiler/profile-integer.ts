import { parseGoInt } from '@steppe/values';

/**
 * Parses a query parameter of the profiling routes (`seconds`, `debug`, `gc`) like Go's `Atoi`. Anything other than an
 * int64 integer is 0, never an error.
 */
export function parseProfileInteger(text: string | undefined): number {
  return Number(parseGoInt(text ?? '') ?? 0n);
}

/**
 * Length of a capture in milliseconds: zero and negative values mean one second, and longer times are limited to the
 * maximum.
 */
export function captureMs(seconds: number | undefined, maxSeconds: number): number {
  const wanted = seconds !== undefined && seconds > 0 ? seconds : 1;
  return Math.min(wanted, maxSeconds) * 1_000;
}
