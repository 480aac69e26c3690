import type { AgentConfig, LoadedConfig } from '@steppe/config';

/** A default that refuses what Nomad, or an earlier version, allows. */
export interface SafeDefault {
  /** What holds by default, as a sentence without a full stop. */
  readonly rule: string;
  /** The line of configuration that turns the rule off. */
  readonly line: string;
  /** The key of that line, as `LoadedConfig.written` names it. */
  readonly setting: string;
  /** Whether the rule can matter to an agent with this configuration. */
  readonly matters: (config: AgentConfig) => boolean;
}

/** Whether a rule applies to an agent only by default. Any value of its setting counts as the operator's choice. */
export const appliesByDefault = ({ setting, matters }: SafeDefault, { config, written }: LoadedConfig): boolean =>
  !config.devMode && !written.has(setting) && matters(config);

export const describeDefault = ({ rule, line }: SafeDefault): string => `${rule}. To change that, write: ${line}`;
