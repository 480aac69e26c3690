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
  if (pairs.some((pair) => /,|[^ -~]/.test(pair))) {
    throw new UsageError('-secret must be printable ASCII without commas, because it is sent in a header');
  }
  return pairs.length === 0 ? {} : { headers: { 'X-Nomad-CSI-Secrets': pairs.join(',') } };
}
