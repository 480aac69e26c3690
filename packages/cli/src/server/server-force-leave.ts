import type { ApiClient } from '@steppe/api';
import { errorMessage, goQuote } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { tryQuery } from '../shared/try-query.js';
import { quorumWarning } from './quorum-warning.js';

const MAY_RETURN =
  'the server keeps the keys of the region, and joins again if it returns. To shut it out, rotate the CA, or without TLS replace the cluster key';

export const serverForceLeave = defineCommand({
  flags: { ...CLIENT_FLAGS, prune: { kind: 'bool', usage: 'also remove the member from the list' } },
  takes: '<member name>',
  help: 'Marks a failed server as left, so that other members stop trying to reach it. A region with a quorum then removes its vote.',
  run: async ({ flags, args, io }) => {
    const [node] = args;
    if (node === undefined) throw new UsageError('This command takes one argument: <member name>');
    const client = createCommandClient({ flags, io });
    for (const warning of await findWarnings(client, node)) io.writeError(`Warning: ${warning}\n`);
    try {
      await client.put('/v1/agent/force-leave', {
        node,
        ...(flags.prune === true ? { prune: true } : {}),
      });
    } catch (error) {
      throw new Error(`Error force-leaving server ${node}: ${errorMessage(error)}`, { cause: error });
    }
    return 0;
  },
});

async function findWarnings(client: ApiClient, node: string): Promise<readonly string[]> {
  const reply = await tryQuery((signal) => client.get('/v1/agent/members', { stale: true }, { signal }));
  if (!reply?.Members) return [MAY_RETURN];
  const target = reply.Members.find(({ Name }) => Name === node || Name === `${node}.${reply.ServerRegion}`);
  // As in Nomad, the API reports success even for an unknown member.
  if (target === undefined) return [`unknown member ${goQuote(node)}; "steppe server members" lists all names`];
  const region = target.Tags?.['region'];
  if (region === undefined) return [];
  const [leader, peers] = await Promise.all([
    tryQuery((signal) => client.get('/v1/status/leader', { region, stale: true }, { signal })),
    tryQuery((signal) => client.get('/v1/operator/raft/configuration', { region }, { signal })),
  ]);
  const ofQuorum = quorumWarning(target, {
    members: reply.Members.filter(({ Tags }) => Tags?.['region'] === region),
    voters: peers?.Servers?.filter(({ Voter }) => Voter).map(({ ID }) => ID),
    hasLeader: leader === undefined ? undefined : leader !== '',
  });
  return ofQuorum === undefined ? [MAY_RETURN] : [ofQuorum, MAY_RETURN];
}
