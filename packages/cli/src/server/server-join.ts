import type { JoinResponse } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';

export const serverJoin = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<address>...',
  help: 'Makes a server join the gossip pools at the given addresses.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) throw new UsageError('This command takes at least one argument: <address>');
    let reply: JoinResponse;
    try {
      reply = await createCommandClient({ flags, io }).put('/v1/agent/join', { address: args });
    } catch (error) {
      throw new Error(`Error joining: ${errorMessage(error)}`, { cause: error });
    }
    if (reply.error !== '') throw new Error(`Error joining: ${reply.error}`);
    io.writeOut(`Joined ${reply.num_joined} servers successfully\n`);
    if (reply.warning !== '') io.writeError(`Warning: ${reply.warning}\n`);
    return 0;
  },
});
