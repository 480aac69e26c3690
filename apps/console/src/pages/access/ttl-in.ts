/**
 * Reads a TTL that a user has typed. The servers check its range.
 * @throws an `Error` that names the valid units
 */
export function ttlIn(text: string): string {
  const ttl = text.trim();
  if (ttl !== '' && ttl.replaceAll(/\d{1,20}(?:\.\d{1,20})?(?:h|ms|m|s)/g, '') === '') return ttl;
  throw new Error(`"${ttl}" is not a valid TTL. Use the units s, m and h, as in 90m or 8h. A day is 24h.`);
}
