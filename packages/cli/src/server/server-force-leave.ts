import type { ApiClient } from '@steppe/api';
import { errorMessage, goQuote } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';

export const serverForceLeave = defineCommand({
  flags: { ...CLIENT_FLAGS, prune: { kind: 'bool', usage: 'also remove the member from the list' } },
  takes: '<member name>',
  help: 'Marks a failed server as left, so that other members stop trying to reach it.',
  run: async ({ flags, args, io }) => {
    const [node] = args;
    if (node === undefined) throw new UsageError('This command takes one argument: <member name>');
    const client = createCommandClient({ flags, io });
    const isKnown = await isMember(client, node);
    try {
      await client.put('/v1/agent/force-leave', {
        node,
        ...(flags.prune === true ? { prune: true } : {}),
      });
    } catch (error) {
      throw new Error(`Error force-leaving server ${node}: ${errorMessage(error)}`, { cause: error });
    }
    // As in Nomad, the API reports success even for an unknown member.
    if (!isKnown) io.writeError(`Warning: unknown member ${goQuote(node)}; "steppe server members" lists all names\n`);
    return 0;
  },
});

/** Whether the member exists; also `true` if that cannot be determined. */
async function isMember(client: ApiClient, node: string): Promise<boolean> {
  try {
    const reply = await client.get('/v1/agent/members');
    return reply.Members?.some(({ Name }) => Name === node || Name === `${node}.${reply.ServerRegion}`) ?? true;
  } catch {
    return true;
  }
}
