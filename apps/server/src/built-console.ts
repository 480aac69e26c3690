import type { AgentHost } from '@steppe/agent';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The web console, which lies beside the bundled program. Programs that run from their sources have none. */
export function findBuiltConsole(): Pick<AgentHost, 'consoleFolder'> {
  const consoleDirectory = fileURLToPath(new URL('./console', import.meta.url));
  return existsSync(consoleDirectory) ? { consoleFolder: consoleDirectory } : {};
}
