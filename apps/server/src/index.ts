/**
 * The server app as a library: compose an agent with your own modules and run it in your process.
 * @packageDocumentation
 */
export { createServerAgent } from './create-server-agent.js';
export type { ServerAgentOptions } from './create-server-agent.js';
export { loadConfiguredExtensions } from '@steppe/agent';
export { defaultAgentConfig, resolveAddresses, withSettings } from '@steppe/config';
