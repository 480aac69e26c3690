import type { Node } from '@steppe/domain';
import { apiError } from '@steppe/http';

type NamedNode = Pick<Node, 'id' | 'name' | 'status'>;

const MAX_LISTED = 10;

/**
 * The ID of the only node with an ID prefix or, failing that, a name. IDs win, because nodes choose their own names. A
 * node that is down yields its name to one that is not, such as the same machine after a reinstallation.
 * @throws NODE_UNKNOWN, TARGET_REFUSED
 */
export function namedNodeId(nodes: readonly NamedNode[], text: string): string {
  const prefix = text.toLowerCase();
  const byId = text.length < 2 ? [] : nodes.filter(({ id }) => id.startsWith(prefix));
  const byName = nodes.filter(({ name }) => name === text);
  const live = byName.filter(({ status }) => status !== 'down');
  const [first, ...others] = [byId, live, byName].find(({ length }) => length > 0) ?? [];
  if (first === undefined) throw apiError('NODE_UNKNOWN', text);
  if (others.length === 0) return first.id;
  const ids = [first, ...others].slice(0, MAX_LISTED).map(({ id }) => id);
  throw apiError('TARGET_REFUSED', `${JSON.stringify(text)} matches ${others.length + 1} nodes: ${ids.join(', ')}`);
}
