import type { AgentFactory } from '@steppe/agent';
import type { CliCommand } from '@steppe/extension';

export interface CliOptions {
  /** Called only by `steppe agent`, so that other commands start without loading the agent's code. */
  readonly loadAgentFactory: () => Promise<AgentFactory>;
  /** Commands besides the built-in ones and those of `STEPPE_EXTENSIONS`. */
  readonly commands?: readonly CliCommand[];
}
