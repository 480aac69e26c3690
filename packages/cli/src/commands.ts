import type { CommandEntry } from './dispatch/command-entry.js';
import { ACL_COMMANDS } from './tables/acl-commands.js';
import { CLUSTER_COMMANDS } from './tables/cluster-commands.js';
import { JOBS_COMMANDS } from './tables/jobs-commands.js';
import { OPERATOR_COMMANDS } from './tables/operator-commands.js';
import { TOOLS_COMMANDS } from './tables/tools-commands.js';

/** Runs until a signal ends it, and parses its flags itself. This is only its help text. */
export const AGENT: CommandEntry = {
  name: 'agent',
  synopsis: 'run an agent in the foreground',
  load: async () => (await import('./agent/agent.js')).agentHelp,
};

/** All other commands. */
export const COMMANDS: readonly CommandEntry[] = [
  ...ACL_COMMANDS,
  ...CLUSTER_COMMANDS,
  ...JOBS_COMMANDS,
  ...OPERATOR_COMMANDS,
  ...TOOLS_COMMANDS,
];
