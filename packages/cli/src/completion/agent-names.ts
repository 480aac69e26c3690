import type { ApiClient } from '@steppe/api';
import type { NameSource } from '@steppe/command-line';
import type { ListedKind } from '../shared/object-kinds.js';
import { namesOf, SHOWN_KINDS } from '../shared/object-kinds.js';

/** Users wait for candidates, so a slow agent gives none. */
const PATIENCE_MS = 1_000;
/** More candidates than this are of no use. */
const MOST = 200;

/** Kinds of objects by the beginning of the placeholder that stands for them. */
const KINDS: readonly ListedKind[] = [
  ...SHOWN_KINDS,
  { name: 'accessor', path: '/v1/acl/tokens', isUuid: true },
  { name: 'claim', path: '/v1/volumes/claims', isUuid: true },
  { name: 'key id', path: '/v1/operator/keyring/keys', isUuid: true },
  { name: 'member', path: '/v1/agent/members', isUuid: false, within: 'Members' },
  { name: 'policy', path: '/v1/acl/policies', isUuid: false },
  { name: 'region', path: '/v1/regions', isUuid: false },
  { name: 'role', path: '/v1/acl/roles', isUuid: true },
  { name: 'scaling policy', path: '/v1/scaling/policies', isUuid: true },
  { name: 'server id', path: '/v1/operator/raft/configuration', isUuid: true, within: 'Servers' },
  { name: 'service name', path: '/v1/services', isUuid: false, withinRows: 'Services' },
  { name: 'variable', path: '/v1/vars', isUuid: false },
  { name: 'volume', path: '/v1/volumes', isUuid: true, query: { type: 'host' } },
];

/** Names of an agent's objects; none if the agent does not answer in time, or refuses to list them. */
export const agentNames =
  (connect: () => ApiClient): NameSource =>
  async (placeholder, start) => {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    const lists = kindsFor(placeholder).map(async (kind) => {
      try {
        const { names, hasMore } = await namesOf(connect(), kind, start, { query: { per_page: `${MOST}` }, signal });
        // The shell inserts what all candidates have in common, which may not be true of the names on other pages.
        return hasMore && commonLength(names) > start.length ? [] : names;
      } catch {
        return [];
      }
    });
    return (await Promise.all(lists)).flat();
  };

/** Kinds of objects that a placeholder stands for. */
export function kindsFor(placeholder: string): readonly ListedKind[] {
  if (placeholder.startsWith('id ')) return SHOWN_KINDS;
  const fitting = KINDS.filter(({ name }) => placeholder.startsWith(name));
  return fitting.toSorted((a, b) => b.name.length - a.name.length).slice(0, 1);
}

/** Number of characters that all names begin with. */
function commonLength([first = '', ...others]: readonly string[]): number {
  let length = first.length;
  for (const other of others) while (!other.startsWith(first.slice(0, length))) length -= 1;
  return length;
}
