import { AGENT_FLAGS } from '@steppe/config';
import { defineCommand, UsageError } from '../shared/command.js';

/** Help text of `steppe agent`. The agent parses its flags itself, as the worker does. */
export const agentHelp = defineCommand({
  flags: AGENT_FLAGS,
  takes: '',
  help: 'Runs an agent in the foreground until it is interrupted. `steppe agent -dev` needs no configuration.',
  run: () => Promise.reject(new UsageError('the agent parses its own flags')),
});
