import type { AgentConfig, LoadedConfig } from '@steppe/config';

/** A default that refuses what Nomad, or an earlier version, allows. */
export interface SafeDefault {
  /** What holds by default, as a sentence without its full stop. */
  readonly rule: string;
  /** What an agent's configuration needs to allow the rest. */
  readonly line: string;
  /** The setting of that line, as `LoadedConfig.written` names it. */
  readonly setting: string;
  /** Whether the rule can matter to an agent with this configuration. */
  readonly matters: (config: AgentConfig) => boolean;
}

/** Whether an agent has a rule that its operator has not chosen. A setting with any value is a choice. */
export const isUnchosen = ({ setting, matters }: SafeDefault, { config, written }: LoadedConfig): boolean =>
  !config.devMode && !written.has(setting) && matters(config);

export const describeDefault = ({ rule, line }: SafeDefault): string => `${rule}. To change that, write: ${line}`;
