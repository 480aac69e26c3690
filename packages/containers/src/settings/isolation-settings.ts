import { DEFAULT_PIDS_LIMIT } from '@steppe/client/internal';
import type { SettingsReader } from './settings-reader.js';

/** The settings with which both plugins keep a container from harming its neighbours. */
export const readIsolationSettings = (
  reader: SettingsReader,
): {
  /** The default and the maximum number of processes in a container, or -1 for no limit. */
  pidsLimit: number;
  allowForeignNamespaces: boolean;
  allowUnconfined: boolean;
  /** Patterns of the images that any job may use without a pull. */
  sharedImages: readonly string[];
} => ({
  pidsLimit: reader.number('pids_limit', DEFAULT_PIDS_LIMIT) || -1,
  allowForeignNamespaces: reader.flag('allow_foreign_namespaces'),
  allowUnconfined: reader.flag('allow_unconfined'),
  sharedImages: reader.texts('shared_images'),
});

/** The node attributes for these settings, without the driver's prefix. Empty ones are not published. */
export const isolationAttributes = (
  settings: ReturnType<typeof readIsolationSettings>,
): Readonly<Record<string, string>> => ({
  'pids.limit': settings.pidsLimit > 0 ? `${settings.pidsLimit}` : '',
  'foreign_namespaces.enabled': settings.allowForeignNamespaces ? '1' : '0',
  'unconfined.enabled': settings.allowUnconfined ? '1' : '0',
});
