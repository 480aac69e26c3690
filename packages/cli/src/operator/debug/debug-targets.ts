import type { AgentMember, ApiClient, NodeListStub, RequestParameters, ServerMembers } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { findMatchingNodes } from '../../node/node-lookup.js';

/** An agent whose log and profiles are captured. */
export interface DebugTarget {
  readonly kind: 'client' | 'server';
  /** Node ID or server name. */
  readonly id: string;
  readonly version: string;
  /** Directory for its files. */
  readonly directory: string;
  /** Parameters that select the agent; the other one is empty. */
  readonly query: { readonly node_id: string; readonly server_id: string };
}

export interface DebugTargets {
  readonly servers: readonly DebugTarget[];
  readonly nodes: readonly DebugTarget[];
  readonly serverCount: number;
  readonly nodeCount: number;
  readonly isNodeLimitReached: boolean;
  readonly members: unknown;
  /** `address:port` of the leader; empty when it is not known. */
  readonly leader: string;
  readonly warnings: readonly string[];
}

export interface TargetChoice {
  readonly region: string;
  /** Server names or IDs, `leader`, or `all`. */
  readonly serverIds: readonly string[];
  /** Node IDs, prefixes or names, or `all`. */
  readonly nodeIds: readonly string[];
  readonly nodeClass: string;
  /** 0 means no limit. */
  readonly maxNodes: number;
  /** Parameters of all requests. */
  readonly query: RequestParameters;
}

const MAX_DIR_NAME = 80;

/** Finds the agents to capture, with the same requests as Nomad. @throws an `Error` for the user */
export async function debugTargets(client: ApiClient, choice: TargetChoice): Promise<DebugTargets> {
  const warnings: string[] = [];
  const { nodes, nodeCount } = await chooseNodes(client, choice, warnings);
  const limit = choice.maxNodes === 0 ? nodes.length : choice.maxNodes;

  const members: ServerMembers | null = await client.get('/v1/agent/members', choice.query).catch((error: unknown) => {
    throw new Error(`Failed to retrieve server list; err: ${errorMessage(error)}`, { cause: error });
  });
  if (!members?.Members) throw new Error('Failed to parse server list');
  const leader = await client.get('/v1/status/leader').then(
    (value) => (typeof value === 'string' ? value : ''),
    (error: unknown) => {
      warnings.push(`Failed to retrieve leader; err: ${errorMessage(error)}`);
      return '';
    },
  );
  const region = choice.region === '' ? members.ServerRegion : choice.region;
  const all = members.Members.filter(({ Tags }) => Tags?.['region'] === region);
  const servers = all.filter((member) => choice.serverIds.some((id) => isServer(member, id, leader)));
  if (servers.length === 0) {
    throw new Error(`Failed to retrieve servers, 0 members match ${choice.serverIds.join(',')} in region ${region}`);
  }
  return {
    servers: servers.map(({ Name, Tags }) => ({
      ...targetOf('server', Name, Tags?.['build'] ?? ''),
      query: { node_id: '', server_id: Name },
    })),
    nodes: nodes.slice(0, limit).map(({ ID, Version }) => ({
      ...targetOf('client', ID, Version),
      query: { node_id: ID, server_id: '' },
    })),
    serverCount: all.length,
    nodeCount,
    isNodeLimitReached: nodes.length > limit,
    members,
    leader,
    warnings,
  };
}

async function chooseNodes(
  client: ApiClient,
  { nodeIds, nodeClass, query }: TargetChoice,
  warnings: string[],
): Promise<{ readonly nodes: readonly NodeListStub[]; readonly nodeCount: number }> {
  const list = async (text: string): Promise<readonly NodeListStub[]> => {
    try {
      return text === ''
        ? ((await client.get('/v1/nodes', query)) ?? [])
        : await findMatchingNodes(client, text, query);
    } catch (error) {
      throw new Error(`Error querying node info: ${errorMessage(error)}`, { cause: error });
    }
  };
  const known = await list('');
  const chosen = new Map<string, NodeListStub>();
  for (const id of nodeIds) {
    const found = (await list(id === 'all' ? '' : id)).filter(
      (node) => nodeClass === '' || node.NodeClass === nodeClass,
    );
    if (found.length === 0) warnings.push(`No node(s) with prefix "${id}" found`);
    for (const node of found) chosen.set(node.ID, node);
  }
  if (chosen.size === 0 && nodeIds.some((id) => id !== 'all')) {
    throw new Error(`Failed to retrieve clients, 0 nodes found in list: ${nodeIds.join(',')}`);
  }
  return { nodes: [...chosen.values()], nodeCount: known.length };
}

function isServer({ Name, Addr, Tags }: AgentMember, id: string, leader: string): boolean {
  if (id === 'leader') return leader !== '' && leader === `${Tags?.['rpc_addr'] ?? Addr}:${Tags?.['port']}`;
  return id === 'all' || id === Name || `${id}.${Tags?.['region']}` === Name || id === Tags?.['id'];
}

const targetOf = (kind: 'client' | 'server', id: string, version: string) => ({
  kind,
  id,
  version,
  directory: `${kind}/${directoryName(id)}`,
});

/** A directory name for an ID. It cannot escape the parent directory, and different IDs get different names. */
export function directoryName(id: string): string {
  const plain = id
    .replace(/[^A-Za-z0-9._-]/g, '_')
    .replace(/^\.+/, '_')
    .slice(0, MAX_DIR_NAME);
  return plain === id && id !== '' ? id : `${plain}-${createHash('sha256').update(id).digest('hex').slice(0, 8)}`;
}
