import type { AgentSelf } from '@steppe/api';
import { errorMessage, type FlagTable, type FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';

/** Exit code for a failed check. */
const CRITICAL = 2;

const FLAGS = {
  ...CLIENT_FLAGS,
  'min-peers': { kind: 'int', usage: 'minimum number of peers that a server must know; default 0' },
  'min-servers': { kind: 'int', usage: 'minimum number of servers that a client must know; default 1' },
} as const satisfies FlagTable;

/** A health check for monitoring systems, with the exit codes of Nagios. */
export const check = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Checks that an agent responds and knows enough servers, for monitoring systems. Exits with 2 if not.',
  run: async ({ flags, io }) => {
    const problem = await findProblem(flags, io);
    if (problem !== undefined) io.writeOut(`${problem}\n`);
    return problem === undefined ? 0 : CRITICAL;
  },
});

async function findProblem(flags: FlagValues<typeof FLAGS>, io: CliIo): Promise<string | undefined> {
  let stats: AgentSelf['stats'];
  try {
    ({ stats } = await createCommandClient({ flags, io }).get('/v1/agent/self'));
  } catch (error) {
    return `unable to query agent info: failed querying self endpoint: ${errorMessage(error)}`;
  }
  const { raft, client } = stats ?? {};
  const { 'min-peers': minPeers = 0, 'min-servers': minServers = 1 } = flags;
  const peers = Number(raft?.['num_peers']);
  if (raft !== undefined && peers < minPeers) {
    return `known peers: ${peers}, is less than expected number of peers: ${minPeers}`;
  }
  const servers = (client?.['known_servers'] ?? '').split(',').filter(Boolean).length;
  // An agent with both roles is checked as a server.
  if (raft === undefined && servers < minServers) {
    return `known servers: ${servers}, is less than expected number of servers: ${minServers}`;
  }
  return undefined;
}
