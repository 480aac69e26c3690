import type { CSIInfo, CSIPlugin } from '@steppe/api';

type Feature = keyof NonNullable<CSIInfo['ControllerInfo']>;

const FEATURES: readonly (readonly [Feature, string])[] = [
  ['SupportsCreateDelete', 'create and delete'],
  ['SupportsAttachDetach', 'attach'],
  ['SupportsExpand', 'expand'],
  ['SupportsClone', 'clone'],
  ['SupportsCreateDeleteSnapshot', 'snapshot'],
];

/** Whether a controller of the plugin has a feature. */
export const supports = (plugin: CSIPlugin | undefined, feature: Feature): boolean =>
  Object.values(plugin?.Controllers ?? {}).some(({ ControllerInfo }) => ControllerInfo?.[feature]);

export const featureNames = (plugin: CSIPlugin): readonly string[] =>
  FEATURES.filter(([feature]) => supports(plugin, feature)).map(([, name]) => name);
