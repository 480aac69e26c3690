// Reads the settings of drivers that both the agent and the upgrade check need.
import { permittedNames, rawExecOptions } from '@steppe/client/internal';
import type { AgentConfig } from '@steppe/config';

type RawExecOptions = ReturnType<typeof rawExecOptions>;

/** The `config` block of a plugin, which the parser may give as a list of blocks. */
export const pluginBlock = ({ plugin }: AgentConfig, name: string): Readonly<Record<string, unknown>> =>
  Object.assign({}, ...[plugin.find((each) => each.name === name)?.config].flat()) as Record<string, unknown>;

export function rawExecOptionsOf(config: AgentConfig): RawExecOptions {
  const options = rawExecOptions(pluginBlock(config, 'raw_exec'));
  // The older form of the setting.
  const isOn = ['1', 'true'].includes(config.client.options['driver.raw_exec.enable'] ?? '');
  return { ...options, enabled: options.enabled || config.devMode || isOn };
}

/** Whether the `node` driver may leave its sandbox by default, which must not be a way around a restriction of `raw_exec`. */
export const offersUnconfinedTasks = (
  config: AgentConfig,
  rawExec: RawExecOptions = rawExecOptionsOf(config),
): boolean =>
  config.devMode ||
  (rawExec.enabled && !rawExec.deniedIds?.users && permittedNames('driver', config.client.options)('raw_exec'));
