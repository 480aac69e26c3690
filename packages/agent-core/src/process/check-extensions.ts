import type { AgentConfig } from '@steppe/config';
import { EXTENSION_CHECK } from '@steppe/domain/internal';
import { errorMessage } from '@steppe/values';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { START_WARNINGS } from '../di/wiring/extension-warnings.js';
import type { Agent } from '../lifecycle/agent.js';
import type { AgentProcess } from './run-agent.js';

/**
 * Implements `-check-extensions`: composes an agent that never starts, beside the one that may be running.
 * @returns the exit code: 0 if the agent can be composed
 */
export async function checkExtensions(
  create: (config: AgentConfig) => Agent,
  config: AgentConfig,
  { writeOut, writeError, failureCode = 1 }: AgentProcess,
): Promise<number> {
  const dataDir = mkdtempSync(join(tmpdir(), 'steppe-check-'));
  try {
    const agent = create(withoutFiles(config, dataDir));
    for (const problem of START_WARNINGS.get(agent) ?? []) writeOut(`${EXTENSION_CHECK.warning}${problem}\n`);
    await agent.stop();
    writeOut(`${EXTENSION_CHECK.passed}\n`);
    return 0;
  } catch (error) {
    writeError(`==> ${errorMessage(error)}\n`);
    return failureCode;
  } finally {
    rmSync(dataDir, { recursive: true, force: true });
  }
}

/** Composing an agent opens its logs, and creates its identity. */
const withoutFiles = (config: AgentConfig, dataDir: string): AgentConfig => ({
  ...config,
  dataDir,
  logFile: '',
  enableSyslog: false,
  logRing: { ...config.logRing, enabled: false },
  auditLog: { ...config.auditLog, enabled: false },
  server: { ...config.server, dataDir: '' },
  client: { ...config.client, stateDir: '', allocDir: '', hostVolumesDir: '' },
});
