export type { ExtensionSource } from '../definition/extension.js';
export { loadExtensions } from '../loading/load-extensions.js';
export { isolatedPlacementRules } from '../di/isolated-placement-rules.js';
