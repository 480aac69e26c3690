/**
 * Shared with Steppe's other packages. Not a public API.
 * @packageDocumentation
 */
export { runWorkerDoctor } from '../process/worker-doctor.js';
export { loadsExtensions } from '../dispatch/load-command-table.js';
