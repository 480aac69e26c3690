// The node of the backups gets a management token and the keys of the region, so the scheduler must not choose it.
import type { AgentMember, ApiClient, NodeListStub } from '@steppe/api';
import { steppeVersionIn, UNNAMED_VERSION, versionRefusal } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';

interface NodePreferences {
  /** The ID of the node that the user has named. No other node is accepted then. */
  readonly requested: string | undefined;
  /** The ID of the node that has made the backups so far. It is kept while it can run the job. */
  readonly current: string | undefined;
  /** Returns the addresses of the machines on which these servers run. */
  readonly hostsOf: (servers: readonly AgentMember[]) => readonly (string | undefined)[];
}

/** Chooses the requested node, the current one, or else the oldest node on the machine of a server. */
export async function chooseNode(
  client: ApiClient,
  { requested, current, hostsOf }: NodePreferences,
): Promise<NodeListStub> {
  const serverHosts = new Set(hostsOf(await listServers(client)));
  const preferred = requested ?? current;
  const usable: NodeListStub[] = [];
  for (const node of await client.get('/v1/nodes', {}))
    if ((node.ID === preferred || serverHosts.has(node.Address)) && (await isUsable(client, node))) usable.push(node);

  const node =
    usable.find(({ ID }) => ID === preferred) ?? (requested === undefined ? oldestWithOwnAddress(usable) : undefined);
  if (node === undefined)
    throw new Error(
      requested === undefined
        ? 'Found no ready node on the machine of a server. Pass -node with one that you trust with a management token; see `steppe node status`.'
        : `The node ${requested.slice(0, 8)} is not ready, eligible and connected; see \`steppe node status\`.`,
    );
  requireVersion(`node ${node.Name}`, node.Version);
  return node;
}

async function listServers(client: ApiClient): Promise<readonly AgentMember[]> {
  const { Members, ServerRegion } = await client.get('/v1/agent/members');
  const servers = Members.filter(({ Status, Tags }) => Status !== 'left' && Tags?.['region'] === ServerRegion);
  for (const { Name, Tags } of servers) requireVersion(`server ${Name}`, Tags?.['build']);
  return servers;
}

/** A node reports its own address, so if two nodes report the same one, either of them may be on another machine. */
const oldestWithOwnAddress = (nodes: readonly NodeListStub[]): NodeListStub | undefined =>
  nodes
    .filter((node) => nodes.every((other) => other === node || other.Address !== node.Address))
    .toSorted((a, b) => a.CreateIndex - b.CreateIndex)[0];

/** The connection is checked too, because a lost node stays ready for some minutes after a restore. */
const isUsable = async (client: ApiClient, { ID: id, Status, SchedulingEligibility }: NodeListStub): Promise<boolean> =>
  Status === 'ready' &&
  SchedulingEligibility === 'eligible' &&
  (await client.get('/v1/join/status/{id}', { id })).Problem === '';

/**
 * An outdated agent would let other tokens reach the secrets of the backups, so it is refused even while it is down.
 */
function requireVersion(agent: string, build: string | undefined): void {
  const refusal = versionRefusal(`The ${oneLine(agent)}`, steppeVersionIn(build) ?? UNNAMED_VERSION);
  if (refusal !== undefined) throw new Error(`${refusal}.`);
}
