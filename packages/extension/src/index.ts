/**
 * What an extension of an agent needs: its definition, and the contribution points with their tokens.
 * @packageDocumentation
 */
export { many, namedLogger, optional, provide } from '@steppe/runtime/di';
export * from './definition/index.js';
export * from './admission/index.js';
export * from './events/index.js';
export * from './access/index.js';
export * from './secrets/index.js';
export * from './placement/index.js';
export * from './commands/index.js';
export * from './console/index.js';
export * from './facade/index.js';
export * from './health/index.js';
export * from './jobs/index.js';
export * from './join/index.js';
export * from './routes/index.js';
