import { DriverConfig } from '../driver-config.js';

export const ISOLATION_MODES = ['process', 'thread', 'sandbox'] as const;
export type IsolationMode = (typeof ISOLATION_MODES)[number];

/** Settings of the `node` driver on this node. */
export interface NodeDriverOptions {
  /** The values that `isolation` may have. */
  readonly allowedIsolation: readonly IsolationMode[];
}

/**
 * Reads the `config` block of `plugin "node"`.
 * @param trustsJobs - whether the node lets jobs run as the agent's user anyway, so that all modes are the default
 * @throws DRIVER_CONFIG_INVALID
 */
export function nodeDriverOptions(
  config: Readonly<Record<string, unknown>> = {},
  trustsJobs = false,
): NodeDriverOptions {
  const settings = new DriverConfig('node', config, ['allowed_isolation']);
  const fallback = trustsJobs ? ISOLATION_MODES : ['sandbox'];
  const named = new Set(settings.has('allowed_isolation') ? settings.texts('allowed_isolation') : fallback);
  const allowedIsolation = ISOLATION_MODES.filter((mode) => named.has(mode));
  if (named.size > 0 && allowedIsolation.length === named.size) return { allowedIsolation };
  throw settings.invalid('allowed_isolation', `must list one or more of ${ISOLATION_MODES.join(', ')}`);
}

/** The line of configuration that allows a mode in addition to those that the node already allows. */
export const allowingLine = (mode: IsolationMode, { allowedIsolation }: NodeDriverOptions): string =>
  `plugin "node" { config { allowed_isolation = ["${[mode, ...allowedIsolation].join('", "')}"] } }`;

/** The mode of a task that names none. */
export const defaultIsolation = ({ allowedIsolation }: NodeDriverOptions): IsolationMode =>
  (['process', 'sandbox'] as const).find((mode) => allowedIsolation.includes(mode)) ?? 'thread';
