import type { ApiClient } from '@steppe/api';
import { errorMessage, goQuote } from '@steppe/domain';
import { CLIENT_FLAGS, clientOf, defineCommand, UsageError } from '../shared/command.js';
import { chosenNode, NODE_SWITCH_FLAGS } from './node-choice.js';

export const nodeAcceptRegion = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    all: { kind: 'bool', usage: 'use all nodes that are not ready' },
    self: NODE_SWITCH_FLAGS.self,
  },
  takes: '[<node id or prefix>]',
  help:
    'Makes a node follow servers that do not have the state of its region, instead of waiting for a restore. ' +
    'It stops the allocations that these servers do not know, and keeps their data.',
  run: async ({ flags, args, io }) => {
    const choices = args.length + [flags.all, flags.self].filter(Boolean).length;
    if (choices !== 1) throw new UsageError("Exactly one of a node ID, '-self' and '-all' must be given");
    const client = clientOf({ flags, io });
    const ids = flags.all === true ? await unreadyNodes(client) : [await chosenNode(client, flags, args)];
    if (ids.length === 0) io.writeOut('No node is waiting for a restore\n');
    let exitCode = 0;
    for (const id of ids) {
      try {
        const { Changed } = await client.put('/v1/client/accept-region', { node_id: id });
        io.writeOut(`Node ${goQuote(id)} ${Changed ? 'now follows' : 'already follows'} these servers\n`);
      } catch (error) {
        io.writeError(`Error updating node ${goQuote(id)}: ${errorMessage(error)}\n`);
        exitCode = 1;
      }
    }
    return exitCode;
  },
});

async function unreadyNodes(client: ApiClient): Promise<readonly string[]> {
  const nodes = await client.get('/v1/nodes');
  return nodes.filter(({ Status }) => Status === 'initializing').map(({ ID }) => ID);
}
