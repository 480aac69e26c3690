// The node of the backups gets a management token and the keys of the region, so it is never left to the scheduler.
import type { ApiClient, NodeListStub } from '@steppe/api';
import { steppeVersionIn, UNNAMED_VERSION, versionRefusal } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import { serversOf } from '../machine/addresses.js';
import { resolveNodeId } from '../node/node-lookup.js';

/** Keeps the earlier node while that can run the job. @param given - the value of -node */
export async function chooseNode(
  client: ApiClient,
  given: string | undefined,
  earlier: string | undefined,
): Promise<NodeListStub> {
  const { Members, ServerRegion } = await client.get('/v1/agent/members');
  const members = Members.filter(({ Status, Tags }) => Status !== 'left' && Tags?.['region'] === ServerRegion);
  for (const { Name, Tags } of members) requireVersion(`server ${Name}`, Tags?.['build']);
  const hosts = new Set(serversOf(members).flatMap(({ api, bound }) => [api.host, bound?.host]));
  const wanted = given === undefined ? earlier : await resolveNodeId(client, given);
  const usable: NodeListStub[] = [];
  for (const node of await client.get('/v1/nodes', {}))
    if ((node.ID === wanted || hosts.has(node.Address)) && (await isUsable(client, node))) usable.push(node);
  // A node names its own address, so one that shares it with another may be on any machine.
  const onServers = usable.filter((node) => usable.every((other) => other === node || other.Address !== node.Address));
  const [oldest] = given === undefined ? onServers.toSorted((a, b) => a.CreateIndex - b.CreateIndex) : [];
  const node = usable.find(({ ID }) => ID === wanted) ?? oldest;
  if (node === undefined)
    throw new Error(
      given === undefined
        ? 'Found no ready node on the machine of a server. Pass -node with one that you trust with a management token; see `steppe node status`.'
        : `The node ${given} is not ready, eligible and connected; see \`steppe node status\`.`,
    );
  requireVersion(`node ${node.Name}`, node.Version);
  return node;
}

/** After a restore, a lost node stays ready for some minutes. */
const isUsable = async (client: ApiClient, { ID: id, Status, SchedulingEligibility }: NodeListStub): Promise<boolean> =>
  Status === 'ready' &&
  SchedulingEligibility === 'eligible' &&
  (await client.get('/v1/join/status/{id}', { id })).Problem === '';

/** An agent that is too old would let other tokens reach the secrets of the backups, even if it is down now. */
function requireVersion(agent: string, build: string | undefined): void {
  const refusal = versionRefusal(`The ${oneLine(agent)}`, steppeVersionIn(build) ?? UNNAMED_VERSION);
  if (refusal !== undefined) throw new Error(`${refusal}.`);
}
