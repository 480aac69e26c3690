import { apiError, type ApiRequest, type Query } from '@steppe/http';
import { decodeJsonObject } from '@steppe/http/internal';
import { TEXT } from '@steppe/http/schema';

interface NodeTarget {
  readonly nodeId: string;
}

export const parameters = (query: Query): NodeTarget => ({ nodeId: query.get('node_id') });
export const NODE_ID = { node_id: { ...TEXT, description: 'Default: the node that receives the request.' } };

/** The node in `node_id`, or else the receiving agent. */
export const TARGET_NODE = {
  kind: 'agent',
  name: ({ nodeId }: NodeTarget) => ({ nodeId, serverId: '' }),
  unnamed: 'this-agent',
  acceptsEmptyName: true,
} as const;

/** Nomad's clients name the node of some writes in the body. */
export const TARGET_NODE_IN_BODY = {
  ...TARGET_NODE,
  nodeInBody: async (request: ApiRequest): Promise<string> => decodeNodeId(await request.body()),
} as const;

/** Empty if the body names no node. @throws BODY_INVALID */
export function decodeNodeId(body: Buffer): string {
  const id = body.toString().trim() === '' ? '' : (decodeJsonObject(body).get('nodeid') ?? '');
  if (typeof id !== 'string') throw apiError('BODY_INVALID', 'NodeID must be a string');
  return id;
}
