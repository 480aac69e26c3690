import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { printableChunks } from '../format/control-characters.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  pretty: { kind: 'bool', usage: 'print JSON with line breaks' },
  format: { kind: 'string', oneOf: ['prometheus'], usage: 'format of the metrics: prometheus; default JSON' },
} as const satisfies FlagTable;

export const operatorMetrics = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Prints the metrics of an agent.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const { format, pretty } = flags;
    await withErrorPrefix('Error getting metrics: ', async () => {
      if (format === undefined) {
        const metrics = await client.get('/v1/metrics');
        io.writeOut(
          formatted(pretty === true ? { ...flags, json: true } : flags, metrics) ?? `${JSON.stringify(metrics)}\n`,
        );
        return;
      }
      const { body } = await client.download('/v1/metrics', { format });
      // Labels contain the names of jobs and tasks.
      const decode = printableChunks();
      for await (const chunk of body) io.writeOut(io.isTerminal ? decode(chunk) : chunk);
    });
    return 0;
  },
});
