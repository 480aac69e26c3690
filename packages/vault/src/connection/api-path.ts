import { VaultRefusal } from './vault-api.js';

const MAX_LENGTH = 4_096;

/**
 * Encodes a path from a job, so that it stays below `/v1/` and adds no query.
 * @throws VaultRefusal, because no retry can help
 */
export function apiPath(path: string): string {
  if (path.length > MAX_LENGTH) throw invalid(path, `it is longer than ${MAX_LENGTH} characters`);
  if (/[\p{Cc}\p{Cs}]/u.test(path)) throw invalid(path, 'it contains a control character');
  const segments = path.split('/').filter((segment) => segment !== '');
  if (segments.length === 0) throw invalid(path, 'it is empty');
  if (segments.some((segment) => segment === '.' || segment === '..')) throw invalid(path, 'it contains "." or ".."');
  return `/v1/${segments.map(encodeURIComponent).join('/')}${path.endsWith('/') ? '/' : ''}`;
}

const invalid = (path: string, reason: string): VaultRefusal =>
  new VaultRefusal(400, `invalid Vault path ${JSON.stringify(path.slice(0, 200))}: ${reason}`);
