import { encodePageToken } from '@steppe/http/internal';
import type { StateRead } from '@steppe/region';

/** Headers that every read of the state returns. */
export function readHeaders(
  { index, knownLeader, lastContactMs }: Omit<StateRead<unknown>, 'value'>,
  nextToken?: string,
): Record<string, string> {
  const headers: Record<string, string> = {
    'X-Nomad-Index': `${index}`,
    'X-Nomad-KnownLeader': `${knownLeader}`,
    'X-Nomad-LastContact': `${Math.trunc(lastContactMs)}`,
  };
  if (nextToken !== undefined) headers['X-Nomad-NextToken'] = encodePageToken(nextToken);
  return headers;
}
