import type { CliCommand } from '@steppe/extension';
import type { ExtensionSource } from '@steppe/extension/internal';
import { loadExtensions } from '@steppe/extension/internal';
import { boundCommands } from '../di/bound-commands.js';

/** For async modules and factories, which run after the extension has loaded. */
const TIMEOUT_S = 10;

/** Loads an extension and resolves its commands, which are not yet validated. @throws if that fails or hangs */
export async function loadCommands(source: ExtensionSource): Promise<readonly CliCommand[]> {
  const loaded = await loadExtensions([source], { runsIn: 'cli', roles: { server: false, client: false } });
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`its commands were not ready within ${TIMEOUT_S}s`)), TIMEOUT_S * 1_000);
  });
  try {
    return await Promise.race([boundCommands({ modules: loaded.flatMap(({ modules }) => modules) }), timeout]);
  } finally {
    clearTimeout(timer);
  }
}
