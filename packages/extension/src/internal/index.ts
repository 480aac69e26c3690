export type { ExtensionSource } from '../definition/extension.js';
export { extensionError } from '../loading/extension-error.js';
export { ForwardingLogger } from '../loading/forwarding-logger.js';
export { loadExtensions } from '../loading/load-extensions.js';
export { resolveModule } from '../loading/resolve-module.js';
