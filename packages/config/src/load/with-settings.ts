import { AGENT_SCHEMA, type AgentConfig } from '../schema/agent-schema.js';
import type { CheckedSettings } from '../schema/agent-settings.js';
import type { Layer } from '../schema/layer.js';
import { mergeLayers } from '../schema/merge.js';
import { settingsLayer } from './settings-layer.js';

/**
 * Merges settings into a configuration as a later file would: `0` and `''` count as not set, and `false` does not turn
 * off most switches.
 * @param settings - `AgentSettings`; the keys of a `Record<string, unknown>` are only checked at run time
 * @throws CONFIG_INVALID naming a setting that is unknown or has the wrong type
 */
export function withSettings<Given extends Layer>(config: AgentConfig, settings: CheckedSettings<Given>): AgentConfig {
  const merged = mergeLayers(config, settingsLayer(settings), AGENT_SCHEMA);
  const { devMode = config.devMode, files = config.files } = settings as Partial<AgentConfig>;
  // Development mode enables `raw_exec`, so a value such as 'false' must not turn it on.
  return { ...merged, devMode: Object.is(devMode, true), files };
}
