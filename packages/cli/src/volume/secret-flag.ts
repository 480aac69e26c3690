import type { RequestOptions } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import { UsageError } from '../shared/command.js';
import { flagPairs } from '../shared/flag-pairs.js';

export const SECRET_FLAG = {
  secret: { kind: 'strings', usage: 'secret for the CSI plugin, as key=value; may be repeated' },
} as const satisfies FlagTable;

/** @throws UsageError for a secret that the header cannot carry */
export function secretsHeader({ secret }: FlagValues<typeof SECRET_FLAG>): RequestOptions {
  const pairs = Object.entries(flagPairs('secret', secret)).map((pair) => pair.join('='));
  if (pairs.some((pair) => /[,\p{Cc}]/u.test(pair))) {
    throw new UsageError('-secret must have no commas or control characters, because it is sent in a header');
  }
  // Node.js sends one byte for each character of a header.
  const value = Buffer.from(pairs.join(',')).toString('latin1');
  return pairs.length === 0 ? {} : { headers: { 'X-Nomad-CSI-Secrets': value } };
}
