import { machineInterfaces } from '../addresses/machine-interfaces.js';
import { resolveAddresses } from '../addresses/resolve-addresses.js';
import { AGENT_SCHEMA, type AgentConfig } from '../schema/agent-schema.js';
import type { AgentSettings } from '../schema/agent-settings.js';
import { mergeLayers } from '../schema/merge.js';
import { DEV_LAYER } from './dev-mode.js';
import { defaultAgentConfig } from './load-agent-config.js';
import { settingsLayer } from './settings-layer.js';

/**
 * The configuration of `steppe agent -dev`, with its addresses resolved.
 * @param settings - applied in order. Unlike in files, `false` and `0` count: they turn a role off, or ask for a free port.
 * @throws CONFIG_INVALID naming a setting that is unknown or has the wrong type
 */
export function devAgentConfig(...settings: readonly AgentSettings[]): AgentConfig {
  const merged = [DEV_LAYER, ...settings.map(settingsLayer)].reduce<AgentConfig>(
    (config, layer) => mergeLayers(config, layer, AGENT_SCHEMA, { zeroCounts: true }),
    { ...defaultAgentConfig(), devMode: true },
  );
  return resolveAddresses(merged, machineInterfaces);
}
