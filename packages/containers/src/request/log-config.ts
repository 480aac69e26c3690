import { parseByteSize } from '@steppe/domain';
import type { EngineAbilities } from '../fingerprint/engine-abilities.js';
import { DEFAULT_LOGGING, type PluginSettings } from '../settings/plugin-settings.js';
import type { TaskSettings } from '../settings/task-settings.js';

type Logging = TaskSettings['logging'];

/** Podman empties a full log instead of rotating it, which loses the latest output each time. */
const PODMAN_LOGGING: Logging = { type: 'json-file', config: { 'max-size': '100m' } };
/** Assumed if the engine's own configuration decides. */
const USUAL_FILE_BYTES = 10_000_000;

/** How the engine is to keep the output of a task. */
export function logConfig(
  { logging }: Pick<TaskSettings, 'logging'>,
  plugin: Pick<PluginSettings, 'logging'>,
  { isPodman }: Pick<EngineAbilities, 'isPodman'>,
): Logging {
  if (logging.type !== '' || Object.keys(logging.config).length > 0) return logging;
  return isPodman && plugin.logging === DEFAULT_LOGGING ? PODMAN_LOGGING : plugin.logging;
}

/** The size at which the engine rotates a log. */
export function logFileBytes({ config }: Logging): number {
  try {
    return parseByteSize(config['max-size'] ?? '') || USUAL_FILE_BYTES;
  } catch {
    return USUAL_FILE_BYTES;
  }
}
