// The entry of the pack of commands, which the launcher runs for everything but an agent.
import { runSteppe } from '@steppe/cli';
import { loadsExtensions } from '@steppe/cli/internal';

/** Extensions share classes with the program, so their commands need its ES modules. */
export const needsExtensions = (): boolean => loadsExtensions(process.argv.slice(2), process.env);

/** @returns the exit code */
export const runCommand = (): Promise<number> =>
  runSteppe({ loadAgentFactory: () => Promise.reject(new Error('The pack of commands has no agent.')) });
