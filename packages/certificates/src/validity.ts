const MAX_BACKDATING_MS = 3_600_000;

/** When a certificate is valid. */
export interface Lifetime {
  /** The current time, in milliseconds since the epoch. */
  readonly nowMs: number;
  readonly lifetimeMs: number;
}

/**
 * The period starts early, for peers whose clocks are behind, but by at most a tenth of its length: otherwise a
 * short-lived certificate would be due for renewal at once.
 * @throws RangeError unless the lifetime is positive
 */
export function validityOf(
  { nowMs, lifetimeMs }: Lifetime,
  latestMs = Date.UTC(9_999, 11, 31),
): { readonly validFrom: Date; readonly validTo: Date } {
  if (!(lifetimeMs > 0)) throw new RangeError(`the lifetime of a certificate must be positive, got ${lifetimeMs}`);
  const endMs = Math.min(nowMs + lifetimeMs, latestMs);
  return { validFrom: new Date(nowMs - Math.min(MAX_BACKDATING_MS, (endMs - nowMs) / 10)), validTo: new Date(endMs) };
}
