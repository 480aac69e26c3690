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
  /** Patterns of the images that any job may use without a pull. Default: all. */
  sharedImages?: readonly string[];
} => ({
  pidsLimit: reader.has('pids_limit') ? reader.number('pids_limit') || -1 : 0,
  allowForeignNamespaces: reader.flag('allow_foreign_namespaces', true),
  allowUnconfined: reader.flag('allow_unconfined', true),
  ...(reader.has('shared_images') && { sharedImages: reader.texts('shared_images') }),
});

export const sharesAllImages = ({ sharedImages }: ReturnType<typeof readIsolationSettings>): boolean =>
  sharedImages?.includes('*') ?? true;

/** The node attributes for these settings, without the driver's prefix. Empty ones are not published. */
export const isolationAttributes = (
  settings: ReturnType<typeof readIsolationSettings>,
): Readonly<Record<string, string>> => ({
  'pids.limit': settings.pidsLimit > 0 ? `${settings.pidsLimit}` : '',
  'foreign_namespaces.enabled': settings.allowForeignNamespaces === false ? '0' : '1',
  'unconfined.enabled': settings.allowUnconfined === false ? '0' : '1',
  'images.shared': sharesAllImages(settings) ? '1' : '0',
});
