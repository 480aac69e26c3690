export { ConsoleEntry } from './console-entry.js';
export type { ConsoleLink, ConsolePage } from './console-entry.js';
export type { ConsolePageContext } from './console-page-context.js';
