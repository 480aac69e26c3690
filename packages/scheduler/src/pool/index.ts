/**
 * A pool of asynchronous workers for any kind of work. This entry loads nothing of Steppe's jobs or schedulers.
 * @packageDocumentation
 */
export type { WorkContext, WorkOptions, WorkPoolOptions } from './options.js';
export { submitWork } from './submit-work.js';
export { createWorkPool } from './work-pool.js';
export type { WorkPool, WorkPoolStatus } from './work-pool.js';
