import type { AgentConfig } from '@steppe/config';
import type { LoadedExtension } from '@steppe/extension';
import type { ProcessFacts } from '@steppe/profiling';

/**
 * Values and functions that the process provides to the agent. They are read once and passed on, so that other code
 * does not access the process itself.
 */
export interface AgentHost {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly platform: NodeJS.Platform;
  readonly hostName: string;
  /** Number of logical CPUs, which limits the number of scheduler workers. */
  readonly cpuCount: number;
  readonly process: ProcessFacts;
  /** Installation directory with a trailing slash, which profiles remove from paths. By default, paths are complete. */
  readonly installFolder?: string;
  /** Whether the process runs nothing but this agent, which may then wrap functions of Node.js. Default: false. */
  readonly ownsProcess?: boolean;
  /** Directory of the built web console. Without it, there is none. */
  readonly consoleFolder?: string;
  /** The extensions of the configuration. */
  readonly extensions?: readonly LoadedExtension[];
  /** Destination of the agent's log lines, besides a configured file. */
  readonly writeLog: (line: string) => void;
  /** Reads all configuration sources again; rejects if they are invalid. */
  readonly readConfig: () => Promise<AgentConfig>;
}
