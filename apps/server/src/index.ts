/**
 * The server app as a library: compose an agent with your own modules and run it in your process.
 * @packageDocumentation
 */
export { createServerAgent } from './create-server-agent.js';
export type { DevAgentOptions, ServerAgentOptions } from './create-server-agent.js';
export { startTestAgent } from './test-agent/start-test-agent.js';
export type { TestAgent, TestAgentOptions } from './test-agent/start-test-agent.js';
export { defaultAgentConfig, devAgentConfig, resolveAddresses, withSettings } from '@steppe/config';
export { loadConfiguredExtensions } from '@steppe/agent';
