import { errorMessage, goQuote } from '@steppe/values';
import { createCommandClient, defineCommand } from '../shared/command.js';
import { resolveChosenNode, requireSwitch, NODE_SWITCH_FLAGS } from './node-choice.js';

export const nodeEligibility = defineCommand({
  flags: NODE_SWITCH_FLAGS,
  takes: '[<node id or prefix>]',
  help: 'Marks a node eligible (-enable) or ineligible (-disable) for scheduling. Running allocations are not affected.',
  run: async ({ flags, args, io }) => {
    const eligibility = requireSwitch(flags, args) ? 'eligible' : 'ineligible';
    const client = createCommandClient({ flags, io });
    const id = await resolveChosenNode(client, flags, args);
    try {
      await client.put('/v1/node/{id}/eligibility', { id }, { NodeID: id, Eligibility: eligibility });
    } catch (error) {
      throw new Error(`Error updating scheduling eligibility: ${errorMessage(error)}`, { cause: error });
    }
    io.writeOut(`Node ${goQuote(id)} scheduling eligibility set: ${eligibility} for scheduling\n`);
    return 0;
  },
});
