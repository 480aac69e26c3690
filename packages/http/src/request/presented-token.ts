import { Secret } from '@steppe/values';
import type { IncomingHttpHeaders } from 'node:http';

/**
 * The credential of a request; `undefined` for an anonymous one. Uses `X-Nomad-Token`, or else the first word after the
 * `Bearer` scheme in `Authorization`. The query string is ignored.
 */
export function presentedToken(headers: IncomingHttpHeaders): Secret | undefined {
  const header = headers['x-nomad-token'];
  const direct = (Array.isArray(header) ? header[0] : header)?.trim();
  if (direct !== undefined && direct !== '') return new Secret(direct);
  const authorization = headers.authorization;
  if (authorization === undefined) return undefined;
  const [scheme, value] = authorization.trim().split(/ +/);
  if (scheme?.toLowerCase() !== 'bearer' || value === undefined || value === '') return undefined;
  return new Secret(value);
}
