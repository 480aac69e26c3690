import type { AgentConfig } from '@steppe/config';
import { guardOutput } from '@steppe/log-stream/internal';
import { factsOf } from '@steppe/profiling';
import { availableParallelism, hostname } from 'node:os';
import { fileURLToPath } from 'node:url';
import type { AgentHost } from '../lifecycle/agent-host.js';
import type { AgentProcess } from './run-agent.js';
import { isSystemStopping, isUnitRestarting, ServiceManager } from './service-manager.js';

/** Four directories up, both from the built package and from a bundled app. */
const INSTALL_DIR = fileURLToPath(new URL('../../../../', import.meta.url));

/**
 * Provides this Node.js process as an agent's host.
 * @param readConfig - reads all configuration sources again
 */
export function nodeHost(process: NodeJS.Process, readConfig: () => Promise<AgentConfig>): AgentHost {
  return {
    environment: process.env,
    platform: process.platform,
    hostName: hostname(),
    cpuCount: availableParallelism(),
    process: factsOf(process),
    installFolder: INSTALL_DIR,
    writeLog: (line) => void guardOutput(process.stdout).write(line),
    readConfig,
  };
}

/** Provides this Node.js process to run an agent in. */
export function nodeProcess(process: NodeJS.Process): AgentProcess {
  // The process continues if the reader of its output disconnects.
  process.on('SIGPIPE', () => undefined);
  for (const output of [process.stdout, process.stderr]) output.on('error', () => undefined);
  const serviceManager = process.env['NOTIFY_SOCKET'] === undefined ? undefined : new ServiceManager();
  // systemd sets this for every unit, whatever its type.
  const isUnit = serviceManager !== undefined || process.env['INVOCATION_ID'] !== undefined;
  let isHungUp = false;
  const noteHangup = (): void => void (isHungUp = true);
  process.on('SIGHUP', noteHangup);
  return {
    writeOut: (text) => void process.stdout.write(text),
    writeError: (text) => void process.stderr.write(text),
    onSignal: (signal, callback) => {
      process.on(signal, callback);
      // Delivers a signal that arrived while the configuration was read.
      if (signal === 'SIGHUP' && isHungUp) callback();
      process.off(signal, noteHangup);
    },
    onUncaught: (callback) => void process.on('uncaughtException', callback),
    notify: (state) => serviceManager?.notify(state),
    extendStopTimeout: (ms) => serviceManager?.extendTimeout(ms),
    isShuttingDown: async () => isUnit && isSystemStopping(),
    isRestarting: async () => isUnit && isUnitRestarting(),
    failureCode: process.env['STEPPE_DETAILED_EXIT_CODES'] === '1' ? 2 : 1,
  };
}
