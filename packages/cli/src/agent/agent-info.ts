import type { AgentSelf } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

export const agentInfo = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Prints the statistics of an agent, with -json also its configuration and other details.',
  run: async ({ flags, io }) => {
    let self: AgentSelf;
    try {
      self = await createCommandClient({ flags, io }).get('/v1/agent/self');
    } catch (error) {
      throw new Error(`Error querying agent info: failed querying self endpoint: ${errorMessage(error)}`, {
        cause: error,
      });
    }
    io.writeOut(formatted(flags, self) ?? sections(self));
    return 0;
  },
});

/** Sections sorted by name, each followed by its values. */
function sections({ stats }: AgentSelf): string {
  const byKey = <T>(map: Readonly<Record<string, T>>): readonly (readonly [string, T])[] =>
    Object.entries(map).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return byKey(stats)
    .map(
      ([name, values]) =>
        `${name}\n${byKey(values)
          .map(([key, value]) => `  ${key} = ${value}\n`)
          .join('')}`,
    )
    .join('');
}
