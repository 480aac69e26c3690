export { defineExtension } from './define-extension.js';
export type { Extension, ExtensionContext, LoadedExtension } from './extension.js';
