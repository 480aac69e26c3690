import type { ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { quorumWarning } from './quorum-warning.js';

const QUERY_TIMEOUT_MS = 3_000;

export const serverForceLeave = defineCommand({
  flags: { ...CLIENT_FLAGS, prune: { kind: 'bool', usage: 'also remove the member from the list' } },
  takes: '<member name>',
  help: 'Marks a failed server as left, so that other members stop trying to reach it. A region with a quorum then removes its vote.',
  run: async ({ flags, args, io }) => {
    const [node] = args;
    if (node === undefined) throw new UsageError('This command takes one argument: <member name>');
    const client = createCommandClient({ flags, io });
    const warning = await findWarning(client, node);
    if (warning !== undefined) io.writeError(`Warning: ${warning}\n`);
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

async function findWarning(client: ApiClient, node: string): Promise<string | undefined> {
  const reply = await tryQuery((signal) => client.get('/v1/agent/members', { stale: true }, { signal }));
  if (!reply?.Members) return undefined;
  const target = reply.Members.find(({ Name }) => Name === node || Name === `${node}.${reply.ServerRegion}`);
  // As in Nomad, the API reports success even for an unknown member.
  if (target === undefined) return `unknown member ${goQuote(node)}; "steppe server members" lists all names`;
  const region = target.Tags?.['region'];
  if (region === undefined) return undefined;
  const [leader, peers] = await Promise.all([
    tryQuery((signal) => client.get('/v1/status/leader', { region, stale: true }, { signal })),
    tryQuery((signal) => client.get('/v1/operator/raft/configuration', { region }, { signal })),
  ]);
  return quorumWarning(target, {
    members: reply.Members.filter(({ Tags }) => Tags?.['region'] === region),
    voters: peers?.Servers?.filter(({ Voter }) => Voter).map(({ ID }) => ID),
    hasLeader: leader === undefined ? undefined : leader !== '',
  });
}

/** The command needs neither a quorum nor the permissions for these queries. */
const tryQuery = <T>(query: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> =>
  withDeadline({ clock: new SystemClock(), timeoutMs: QUERY_TIMEOUT_MS }, query).catch(() => undefined);
