import type { AgentSelf, ApiClient, NodeListStub, Page, RequestOptions, RequestParameters } from '@steppe/api';
import { errorMessage, goQuote } from '@steppe/values';
import { evenPrefix, TOO_SHORT } from '../shared/id-lookup.js';
import { nodeTable } from './node-table.js';

/** Id of the node of the agent that receives the request. */
export async function fetchOwnNodeId(client: ApiClient): Promise<string> {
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

/**
 * Nodes whose ID starts with a text or, if there are none, that have it as their name. IDs win, because nodes choose
 * their own names. A node that is down yields its name to one that is not, such as the same machine after a reinstallation.
 */
export async function findMatchingNodes(
  client: ApiClient,
  text: string,
  query: RequestParameters = {},
): Promise<readonly NodeListStub[]> {
  if (/^[0-9a-f]{2,32}$/i.test(text.replaceAll('-', ''))) {
    const found = await client.get('/v1/nodes', { ...query, prefix: evenPrefix(text) });
    // Servers do not accept prefixes of odd length, so the last digit is compared here.
    const byId = found.filter(({ ID }) => ID.startsWith(text.toLowerCase()));
    if (byId.length > 0) return byId;
  }
  const found = await client.get('/v1/nodes', { ...query, filter: `Name == ${goQuote(text)}` });
  const named = found.filter(({ Name }) => Name === text);
  const live = named.filter(({ Status }) => Status !== 'down');
  return live.length > 0 ? live : named;
}

/** Names of nodes that start with a prefix. Names with characters that mean something to a shell are left out. */
export async function fetchNodeNames(
  client: ApiClient,
  { prefix, ...query }: { readonly prefix: string; readonly per_page?: number },
  options: RequestOptions,
): Promise<Page<readonly string[]>> {
  const filter = `Name matches ${goQuote(`^${prefix.replaceAll(/[^\w-]/g, '.')}`)}`;
  const page = await client.page('/v1/nodes', { ...query, filter }, options);
  const names = page.value.map(({ Name }) => Name).filter((name) => /^\w[\w.-]*$/.test(name));
  return { ...page, value: [...new Set(names)] };
}

/** Finds the only node with an ID, prefix or name. @returns the node, or a message for the user */
export async function findNode(
  client: ApiClient,
  id: string,
  { isVerbose }: { readonly isVerbose: boolean },
): Promise<NodeListStub | string> {
  const nodes = await findMatchingNodes(client, id);
  const [node] = nodes;
  // One character can be a name, but not a prefix.
  const canBePrefix = id.length > 1;
  if (node === undefined) return canBePrefix ? `No node(s) with prefix or id ${goQuote(id)} found\n` : `${TOO_SHORT}\n`;
  if (nodes.length === 1) return node;
  const what = canBePrefix && node.ID.startsWith(id.toLowerCase()) ? 'Prefix' : 'Name';
  return `${what} matched multiple nodes\n\n${nodeTable(nodes, { isVerbose, withOs: false })}\n`;
}

/** Full ID of a node given by ID, prefix or name; empty if `id` is empty. @throws an `Error` if there is no single match */
export async function resolveNodeId(client: ApiClient, id: string): Promise<string> {
  if (id === '') return '';
  const found = await findNode(client, id, { isVerbose: false }).catch((error: unknown) => {
    throw new Error(`Error querying node info: ${errorMessage(error)}`, { cause: error });
  });
  if (typeof found === 'string') throw new Error(found.trimEnd());
  return found.ID;
}
