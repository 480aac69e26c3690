// The flags of `ingress enable` that concern only the namespace of the command.
import { DEFAULT_SHARE, TRUSTS, type NamespaceTerms } from '@steppe/domain/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { UsageError } from '../shared/command.js';

export const NAMESPACE_FLAGS = {
  'max-routes': { kind: 'int', usage: `routes that this namespace may have; initially ${DEFAULT_SHARE.routes}` },
  'max-tags-kib': { kind: 'int', usage: `size of all its tags in KiB; initially ${DEFAULT_SHARE.tagsKib}` },
  'max-domains': { kind: 'int', usage: `domains that it may have; initially ${DEFAULT_SHARE.domains}` },
  'max-orders': {
    kind: 'int',
    usage: `orders of new certificates that it may place in an hour; initially ${DEFAULT_SHARE.orders}`,
  },
  trust: {
    kind: 'strings',
    value: 'name',
    usage: `what its tags may do beyond the harmless options, separated by commas: ${TRUSTS.join(', ')}, or none; initially none`,
  },
} as const satisfies FlagTable;

const SHARES = [
  ['max-routes', 'routes'],
  ['max-tags-kib', 'tagsKib'],
  ['max-domains', 'domains'],
  ['max-orders', 'orders'],
] as const;

type Changes = Omit<NamespaceTerms[number], 'namespace'>;

/** @throws UsageError */
export function readNamespaceChanges(flags: FlagValues<typeof NAMESPACE_FLAGS>): Changes {
  const changes: Changes = {};
  for (const [flag, key] of SHARES) {
    const amount = flags[flag];
    if (amount === undefined) continue;
    if (amount < 1) throw new UsageError(`-${flag} must be at least 1, got ${amount}`);
    changes[key] = amount;
  }
  const trust = flags.trust?.flatMap((each) => each.toLowerCase().split(/[\s,]+/)).filter(Boolean);
  if (trust === undefined) return changes;
  if (trust.join() === 'none') return { ...changes, trust: [] };
  const unknown = trust.find((each) => !TRUSTS.some((known) => known === each));
  if (unknown !== undefined)
    throw new UsageError(`-trust takes ${TRUSTS.join(', ')}, or only none, got ${goQuote(unknown)}`);
  return { ...changes, trust };
}

/** The settings stay as they are if nothing changes. */
export function withNamespaceChanges(
  all: NamespaceTerms | undefined,
  namespace: string,
  changes: Changes,
): NamespaceTerms | undefined {
  if (Object.keys(changes).length === 0) return all;
  const own = { namespace, ...all?.find((each) => each.namespace === namespace), ...changes };
  return [...(all ?? []).filter((each) => each.namespace !== namespace), own];
}
