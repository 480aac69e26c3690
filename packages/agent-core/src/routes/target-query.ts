import type { Query } from '@steppe/http';

/**
 * The target agent of a request, without its region. `client_id` is accepted instead of `node_id`; empty values count
 * as absent.
 */
export function targetQuery(query: Query): { readonly nodeId: string; readonly serverId: string } {
  const nodeId = query.get('node_id');
  return { nodeId: nodeId === '' ? query.get('client_id') : nodeId, serverId: query.get('server_id') };
}

export function hasTarget({ nodeId, serverId }: { readonly nodeId: string; readonly serverId: string }): boolean {
  return nodeId !== '' || serverId !== '';
}
