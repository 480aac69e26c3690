import type { AgentMember, ApiClient, MachineRecord, NodeListStub, RaftServer } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { OUTER_ADDRESS_ATTRIBUTE, OUTER_ADDRESS_TAG, steppeVersionIn } from '@steppe/domain/internal';
import { hasLeft, needQuorum } from '@steppe/operations/diagnosis/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { unbracketHost } from '@steppe/values/internal';
import { connectionOf, createCommandClient } from '../shared/command.js';
import type { MachineFacts } from './machine-facts.js';

const PARALLEL_REQUESTS = 8;

interface Agent {
  readonly id: string;
  readonly name: string;
  readonly state: 'ready' | 'initializing' | 'draining' | 'ineligible' | 'down' | 'left' | 'evicted';
  /** The version and the addresses are empty if the region no longer lists the agent. */
  readonly version: string;
  readonly address: string;
  readonly outerAddress: string;
}

export interface Server extends Agent {
  /** The server's name in gossip, or an empty string if gossip does not list it. */
  readonly member: string;
  /** Whether the server counts towards the quorum. */
  readonly isVoter: boolean;
}

/** A machine as its region knows it. */
export interface RegionMachine {
  readonly name: string;
  readonly server: Server | undefined;
  readonly client: Agent | undefined;
  /** The record is absent if the machine was set up by hand, or before the region kept such records. */
  readonly record: MachineRecord | undefined;
}

export const agentsOf = ({ server, client }: RegionMachine): readonly Agent[] =>
  [server, client].filter((agent) => agent !== undefined);

export const addressesOf = (machine: RegionMachine): readonly string[] =>
  agentsOf(machine).flatMap(({ address, outerAddress }) => [address, outerAddress].filter(Boolean));

export const isGone = ({ state }: Agent): boolean => state === 'left' || state === 'evicted';
export const isUp = (agent: Agent): boolean => agent.state !== 'down' && !isGone(agent);

/** Compares agent IDs, because a reinstalled machine has the same name and addresses as its predecessor. */
export const isSameMachine = ({ server, client }: RegionMachine, { serverId, nodeId }: MachineFacts): boolean =>
  server?.id === serverId || client?.id === nodeId;

/** Lists the machines of the region, with servers first. */
export async function readInventory(source: Parameters<typeof connectionOf>[0]): Promise<readonly RegionMachine[]> {
  const client = createCommandClient(source);
  const [servers, nodes, records] = await Promise.all([
    readServers(client, connectionOf(source).region),
    readNodes(client),
    client.get('/v1/steppe/machines'),
  ]);
  return groupAgents(servers, nodes, records).toSorted(
    (a, b) => Number(a.server === undefined) - Number(b.server === undefined) || a.name.localeCompare(b.name, 'en'),
  );
}

function groupAgents(
  servers: readonly Server[],
  nodes: readonly Agent[],
  records: readonly MachineRecord[],
): readonly RegionMachine[] {
  const unassigned = new Map(nodes.map((node) => [node.id, node]));
  const take = (id = ''): Agent | undefined => {
    const node = unassigned.get(id);
    unassigned.delete(id);
    return node;
  };
  const recorded = records.flatMap((record): RegionMachine[] => {
    const { Name: name, ServerID, NodeID, Evicted, Removed } = record;
    const [known, node] = [servers.find(({ id }) => id === ServerID), take(NodeID)];
    if (Removed && known === undefined && node === undefined) return [];
    // Garbage collection removes a node that is down, although it may return.
    const client = node ?? (NodeID === '' ? undefined : unlistedAgent(NodeID, name, Evicted ? 'evicted' : 'down'));
    const left = ServerID === '' ? undefined : { ...unlistedAgent(ServerID, name, 'left'), member: '', isVoter: false };
    return [{ name: (known ?? node)?.name ?? name, server: known ?? left, client, record }];
  });
  const others = servers
    .filter(({ id }) => !records.some(({ ServerID }) => ServerID === id))
    .map((server): RegionMachine => ({ name: server.name, server, client: undefined, record: undefined }));
  const paired = [...recorded, ...others].map((machine) => {
    const { server, client } = machine;
    if (server === undefined || client !== undefined) return machine;
    const colocated = [...unassigned.values()].filter((node) => isOnSameMachine(node, server));
    return { ...machine, client: take((colocated.find(isUp) ?? colocated[0])?.id) };
  });
  return [
    ...paired,
    ...[...unassigned.values()].map((client) => ({ name: client.name, server: undefined, client, record: undefined })),
  ];
}

/**
 * Whether a node runs on a server's machine. An equal address is not enough, because a new machine may have the address
 * of a lost one, and many agents share the loopback address.
 */
const isOnSameMachine = (node: Agent, server: Server): boolean =>
  node.address === server.address &&
  (node.name === server.name || (isUp(node) && isUp(server) && !/^(?:127\.|::1$)/.test(node.address)));

export const unlistedAgent = (id: string, name: string, state: Agent['state']): Agent => ({
  id,
  name,
  state,
  version: '',
  address: '',
  outerAddress: '',
});

const versionOf = (build = ''): string => steppeVersionIn(build) ?? build;

async function readServers(client: ApiClient, given: string): Promise<readonly Server[]> {
  const [{ Members, ServerRegion }, storage] = await Promise.all([
    client.get('/v1/agent/members'),
    unlessDenied(client.get('/v1/operator/raft/configuration')),
  ]);
  const region = given || ServerRegion;
  const members = Members.filter(({ Tags }) => Tags?.['region'] === region);
  const peers = needQuorum(members) ? (storage?.Servers ?? []) : [];
  const nameOf = (member: string): string => member.replace(`.${region}`, '');
  const serverFromMember = ({ Name, Addr, Status, Tags }: AgentMember): Server => ({
    id: Tags?.['id'] ?? '',
    name: nameOf(Name),
    state: Status === 'alive' ? 'ready' : Status === 'failed' ? 'down' : 'left',
    version: versionOf(Tags?.['build']),
    address: Addr ?? '',
    outerAddress: Tags?.[OUTER_ADDRESS_TAG] ?? '',
    member: Name,
    isVoter: peers.some(({ ID, Voter }) => Voter && ID === Tags?.['id']),
  });
  // Gossip forgets a failed server after some days, but the quorum still counts it.
  const serverFromPeer = ({ ID, Node, Address, Voter }: RaftServer): Server => ({
    ...unlistedAgent(ID, nameOf(Node), 'down'),
    address: unbracketHost(Address.replace(/:\d+$/, '')),
    member: '',
    isVoter: Voter,
  });
  // Gossip lists a server for a day after it has left.
  const listed = members.map(serverFromMember).filter(({ state, isVoter }) => state !== 'left' || isVoter);
  return [...listed, ...peers.filter(({ ID }) => !listed.some(({ id }) => id === ID)).map(serverFromPeer)];
}

async function readNodes(client: ApiClient): Promise<readonly Agent[]> {
  return mapLimit(await client.get('/v1/nodes'), PARALLEL_REQUESTS, async (stub) => {
    const node = await unlessMissing(client.get('/v1/node/{id}', { id: stub.ID }));
    return {
      id: stub.ID,
      name: stub.Name,
      state: stateOf(stub),
      version: versionOf(stub.Version),
      address: stub.Address,
      outerAddress: node?.Attributes?.[OUTER_ADDRESS_ATTRIBUTE] ?? '',
    };
  });
}

function stateOf(node: NodeListStub): Agent['state'] {
  const { Status, Drain, SchedulingEligibility, Unheard } = node;
  // After a restore, a lost node keeps the status "ready" for some minutes. `Unheard` marks such a node.
  if (Status === 'down' || Status === 'disconnected' || Unheard === true) return hasLeft(node) ? 'left' : 'down';
  if (Drain) return 'draining';
  return SchedulingEligibility === 'ineligible' ? 'ineligible' : Status;
}
