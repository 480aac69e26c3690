import type { AgentConfig } from '@steppe/config';
import type { LoadedExtension } from '@steppe/extension';
import { loadExtensions } from '@steppe/extension/internal';
import { createExtensionLogModule } from '../di/extension-log-module.js';
import { ExtensionLog } from './extension-log.js';

/**
 * Loads the `extension` blocks of a configuration, for a program that embeds an agent. Pass the result in `host.extensions`.
 * @throws EXTENSION_NOT_LOADED naming the first extension that fails
 */
export function loadConfiguredExtensions(config: AgentConfig): Promise<readonly LoadedExtension[]> {
  return loadForAgent(config, () => undefined);
}

/** @param onLoading - called before each extension is imported */
export async function loadForAgent(
  { extension: blocks, server, client }: AgentConfig,
  onLoading: (name: string, timeoutMs: number) => void,
): Promise<readonly LoadedExtension[]> {
  const extensions: LoadedExtension[] = [];
  for (const block of blocks) {
    const log = new ExtensionLog(block.name);
    const loaded = await loadExtensions(
      [{ ...block, config: (block.config ?? {}) as Readonly<Record<string, unknown>> }],
      { runsIn: 'agent', roles: { server: server.enabled, client: client.enabled } },
      { loggerOf: () => log.logger, onLoading },
    );
    extensions.push(
      ...loaded.map((one) => ({ ...one, modules: [...one.modules, createExtensionLogModule(log, one)] })),
    );
  }
  return extensions;
}
