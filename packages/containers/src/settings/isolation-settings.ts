import type { SettingsReader } from './settings-reader.js';

/** The settings with which both plugins keep a container from harming its neighbours. */
export const readIsolationSettings = (
  reader: SettingsReader,
): {
  /** 0 if it is not set, and -1 for no limit. */
  pidsLimit: number;
  /** Default: true. */
  allowForeignNamespaces?: boolean;
  /** Default: true. */
  allowUnconfined?: boolean;
} => ({
  pidsLimit: reader.has('pids_limit') ? reader.number('pids_limit') || -1 : 0,
  allowForeignNamespaces: reader.flag('allow_foreign_namespaces', true),
  allowUnconfined: reader.flag('allow_unconfined', true),
});

/** The node attributes for these settings, without the driver's prefix. Empty ones are not published. */
export const isolationAttributes = (
  settings: ReturnType<typeof readIsolationSettings>,
): Readonly<Record<string, string>> => ({
  'pids.limit': settings.pidsLimit > 0 ? `${settings.pidsLimit}` : '',
  'foreign_namespaces.enabled': settings.allowForeignNamespaces === false ? '0' : '1',
  'unconfined.enabled': settings.allowUnconfined === false ? '0' : '1',
});
