import {
  nodeHost as plainNodeHost,
  runAgentCommand as runPlainAgentCommand,
  type Agent,
  type AgentHost,
} from '@steppe/agent-core';
import type { AgentConfig } from '@steppe/config';
import { spawnParserThread, spawnSchedulerThread } from '@steppe/region/internal';
import type { ServerHost } from '@steppe/region-api';

/** Creates the agent of an app. */
export type AgentFactory = (config: AgentConfig, host: ServerHost) => Agent;

const withThreads = (host: AgentHost): ServerHost => ({ ...host, spawnSchedulerThread, spawnParserThread });

/**
 * Provides this Node.js process as the host of an agent with any role.
 * @param readConfig - reads all configuration sources again
 */
export function nodeHost(process: NodeJS.Process, readConfig: () => Promise<AgentConfig>): ServerHost {
  return withThreads(plainNodeHost(process, readConfig));
}

/**
 * Implements `steppe agent …`: reads the configuration, composes the agent and runs it until a signal ends it.
 * @returns the exit code
 */
export function runAgentCommand(
  args: readonly string[],
  process: NodeJS.Process,
  create: AgentFactory,
): Promise<number> {
  return runPlainAgentCommand(args, process, (config, host) => create(config, withThreads(host)));
}
