import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { printableChunks } from '../format/control-characters.js';
import { resolveNodeId } from '../node/node-lookup.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  'node-id': { kind: 'string', value: 'node id or prefix', usage: 'the client node with this ID, prefix or name' },
  'server-id': { kind: 'string', value: 'member name', usage: 'the server with this name or ID, or leader' },
  pretty: { kind: 'bool', usage: 'print JSON with line breaks' },
  format: { kind: 'string', oneOf: ['prometheus'], usage: 'format of the metrics: prometheus; default JSON' },
} as const satisfies FlagTable;

export const operatorMetrics = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Prints the metrics of the agent that gets the request, or of the one that -node-id or -server-id names.',
  run: async ({ flags, io }) => {
    const { format, pretty, 'node-id': node, 'server-id': server } = flags;
    if (node !== undefined && server !== undefined) throw new UsageError('-node-id cannot be combined with -server-id');
    const client = createCommandClient({ flags, io });
    // An empty name is passed on, so that the agent refuses it instead of answering for itself.
    const target = { node_id: node && (await resolveNodeId(client, node)), server_id: server };
    await withErrorPrefix('Error getting metrics: ', async () => {
      if (format === undefined) {
        const metrics = await client.get('/v1/metrics', target);
        io.writeOut(
          formatted(pretty === true ? { ...flags, json: true } : flags, metrics) ?? `${JSON.stringify(metrics)}\n`,
        );
        return;
      }
      const { body } = await client.download('/v1/metrics', { format, ...target });
      // Labels contain the names of jobs and tasks.
      const decode = printableChunks();
      for await (const chunk of body) io.writeOut(io.isTerminal ? decode(chunk) : chunk);
    });
    return 0;
  },
});
