/**
 * Sets up a machine as the first server of a cluster, or adds it to one. Programs can use the connection that this saves.
 * @packageDocumentation
 */
export { savedConnection } from './connection/saved-connection.js';
export type { SavedConnection } from './connection/saved-connection.js';
