export { defineExtension } from './extension.js';
export type { Extension, ExtensionContext, LoadedExtension } from './extension.js';
