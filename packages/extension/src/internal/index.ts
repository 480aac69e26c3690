export type { ExtensionSource } from '../definition/extension.js';
export { loadExtensions } from '../loading/load-extensions.js';
