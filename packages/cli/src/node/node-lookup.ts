import type { AgentSelf, ApiClient, NodeListStub } from '@steppe/api';
import { errorMessage } from '@steppe/domain';
import { requireTwoCharacters, findById } from '../shared/id-lookup.js';
import { nodeTable } from './node-table.js';

/** Id of the node of the agent that receives the request. */
export async function ownNodeId(client: ApiClient): Promise<string> {
  let self: AgentSelf;
  try {
    self = await client.get('/v1/agent/self');
  } catch (error) {
    throw new Error(`Error querying agent info: failed querying self endpoint: ${errorMessage(error)}`, {
      cause: error,
    });
  }
  const id = self.stats?.['client']?.['node_id'] ?? '';
  if (id === '') throw new Error('The agent has no node because it does not run in client mode');
  return id;
}

/** Finds the only node with an ID or prefix. @returns the node, or a message for the user */
export async function findNode(
  client: ApiClient,
  id: string,
  { isVerbose }: { readonly isVerbose: boolean },
): Promise<NodeListStub | string> {
  return findById(id, {
    list: (start) => client.get('/v1/nodes', { prefix: start }),
    one: 'node',
    many: 'nodes',
    table: (stubs) => nodeTable(stubs, { isVerbose, withOs: false }),
  });
}

/** Full ID of a node given by ID or prefix; empty if `id` is empty. @throws an `Error` if there is no single match */
export async function nodeIdOf(client: ApiClient, id: string): Promise<string> {
  if (id === '') return '';
  requireTwoCharacters(id);
  const found = await findNode(client, id, { isVerbose: false }).catch((error: unknown) => {
    throw new Error(`Error querying node info: ${errorMessage(error)}`, { cause: error });
  });
  if (typeof found === 'string') throw new Error(found.trimEnd());
  return found.ID;
}
