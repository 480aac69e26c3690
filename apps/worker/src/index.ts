/**
 * The worker app as a library: compose a client agent with your own modules and run it in your process.
 * @packageDocumentation
 */
export { loadConfiguredExtensions } from './configured-extensions.js';
export { createWorkerAgent } from './create-worker-agent.js';
export type { WorkerAgentOptions } from './create-worker-agent.js';
export { runWorker } from './run-worker.js';
export type { RunWorkerOptions } from './run-worker.js';
export { defaultAgentConfig, devAgentConfig, resolveAddresses, withSettings } from '@steppe/config';
