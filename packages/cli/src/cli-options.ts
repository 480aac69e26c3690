import type { AgentFactory } from '@steppe/agent';

export interface CliOptions {
  /** Called only by `steppe agent`, so that other commands start without loading the agent's code. */
  readonly loadAgentFactory: () => Promise<AgentFactory>;
}
