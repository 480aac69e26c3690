import {
  diskFiles,
  loadAgentConfig,
  machineInterfaces,
  parseAgentFlags,
  type AgentConfig,
  type LoadedConfig,
} from '@steppe/config';
import { followInterface } from '@steppe/config/internal';
import type { LoadedExtension } from '@steppe/extension';
import { abandonLookups } from '@steppe/runtime/internal';
import { trackOrigins } from '@steppe/profiling';
import { errorMessage } from '@steppe/values';
import { availableParallelism } from 'node:os';
import { stateDirs } from '../identity/create-identity.js';
import type { Agent } from '../lifecycle/agent.js';
import type { AgentHost } from '../lifecycle/agent-host.js';
import { claimDirs } from './directory-claims.js';
import { loadInProcess } from './load-in-process.js';
import { nodeHost, nodeProcess } from './node-process.js';
import { runAgent, runStopTasks } from './run-agent.js';

/** Creates the agent of an app. */
export type AgentFactory = (config: AgentConfig, host: AgentHost) => Agent;

/**
 * Implements `steppe agent …` and `steppe-worker …`: reads the configuration, loads its extensions, composes the agent and
 * runs it until a signal ends it. Invalid flags, settings or extensions are reported in one sentence on stderr.
 * @returns the exit code
 */
export async function runAgentCommand(
  args: readonly string[],
  process: NodeJS.Process,
  create: AgentFactory,
): Promise<number> {
  // The agent owns this process, so it may track origins. It starts now, because extensions may create timers as soon
  // as they are loaded.
  trackOrigins();
  const agentProcess = nodeProcess(process);
  const { failureCode = 1 } = agentProcess;
  const load = (): LoadedConfig =>
    followInterface(
      loadAgentConfig(
        { flags: parseAgentFlags(args), environment: process.env },
        { files: diskFiles, interfaces: machineInterfaces, cpuCount: availableParallelism() },
      ),
      machineInterfaces,
    );
  let loaded: LoadedConfig;
  try {
    loaded = load();
  } catch (error) {
    agentProcess.writeError(`==> ${errorMessage(error)}\n`);
    return failureCode;
  }
  let shown: readonly string[] = [];
  const warnAbout = ({ config, warnings }: LoadedConfig): AgentConfig => {
    for (const warning of warnings) if (!shown.includes(warning)) agentProcess.writeOut(`==> ${warning}\n`);
    shown = warnings;
    return config;
  };
  warnAbout(loaded);
  const isCheck = parseAgentFlags(args)['check-extensions'] === true;
  let extensions: readonly LoadedExtension[];
  let release: () => void;
  try {
    extensions = await loadInProcess(loaded.config, process);
    release = claimDirs(isCheck ? [] : stateDirs(loaded.config));
  } catch (error) {
    agentProcess.writeError(`==> ${errorMessage(error)}\n`);
    return failureCode;
  }
  const host = { ...nodeHost(process, async () => warnAbout(load())), extensions, ownsProcess: true };
  if (isCheck) {
    const { checkExtensions } = await import('./check-extensions.js');
    return checkExtensions(
      (config) => create(config, { ...host, writeLog: () => undefined }),
      loaded.config,
      agentProcess,
    );
  }
  const run = parseAgentFlags(args)['stop-tasks'] === true ? runStopTasks : runAgent;
  try {
    return await run(() => create(loaded.config, host), loaded.config, agentProcess);
  } finally {
    release();
    for (const name of abandonLookups(process))
      agentProcess.writeOut(
        `==> The process ends when the name server has answered for "${name}", or has timed out.\n`,
      );
  }
}
