/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { runWorkerCommand } from '../process/worker-commands.js';
export { loadsExtensions } from '../dispatch/load-command-table.js';
