import type { CliCommand } from '@steppe/extension';
import { loadExtensions, type ExtensionSource } from '@steppe/extension/internal';
import { SystemClock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { resolveBoundCommands } from '../di/bound-commands.js';

/** For async modules and factories, which run after the extension has loaded. */
const TIMEOUT_S = 10;

/** Loads an extension and resolves its commands, which are not yet validated. @throws if that fails or hangs */
export async function loadCommands(source: ExtensionSource): Promise<readonly CliCommand[]> {
  const loaded = await loadExtensions([source], { runsIn: 'cli', roles: { server: false, client: false } });
  const reason = (): Error => new Error(`its commands were not ready within ${TIMEOUT_S}s`);
  return raceDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_S * 1_000, reason }, () =>
    resolveBoundCommands({ modules: loaded.flatMap(({ modules }) => modules) }),
  );
}
