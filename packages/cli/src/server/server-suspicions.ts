import type { GossipState } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatColumns } from '../format/columns.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

/** Not in Nomad: lists failure suspicions, their reporters and their outcomes. */
export const serverSuspicions = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '[<member name>]',
  help: 'Lists members that the pool suspected to have failed: since when, which members suspected and confirmed it, and how it ended.',
  run: async ({ flags, args, io }) => {
    const [node] = args;
    let wire: GossipState;
    try {
      wire = await createCommandClient({ flags, io }).get('/v1/agent/gossip', node === undefined ? {} : { node });
    } catch (error) {
      throw new Error(`Error querying suspicions: ${errorMessage(error)}`, { cause: error });
    }
    if (node !== undefined && wire.Members.length === 0) throw new Error(`Unknown member ${node}`);
    const other = formatted(flags, wire.Members);
    if (other !== undefined) {
      io.writeOut(other);
      return 0;
    }
    const rows = wire.Members.flatMap(({ Name, Suspicions }) =>
      Suspicions.map(({ Since, Accusers, Outcome, EndedAt }) => [
        Name,
        Since,
        Accusers[0]?.Name ?? '',
        Accusers.slice(1)
          .map((accuser) => accuser.Name)
          .join(',') || '-',
        Outcome,
        EndedAt ?? '-',
      ]),
    );
    if (rows.length === 0) io.writeOut('No suspicions found\n');
    else io.writeOut(`${formatColumns([['Member', 'Since', 'By', 'Confirmed by', 'Outcome', 'Ended'], ...rows])}\n`);
    return 0;
  },
});
