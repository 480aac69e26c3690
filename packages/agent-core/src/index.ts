/**
 * The services of every agent, whatever its roles.
 * @packageDocumentation
 */
export type { AgentHost } from './lifecycle/agent-host.js';
export { nodeHost } from './process/node-process.js';
export { runAgentCommand } from './process/run-agent-command.js';
export { HEALTHY } from './health/health-check.js';
export type { HealthCheck, HealthCheckOptions, HealthResult } from './health/health-check.js';
export { AgentAddresses } from './identity/agent-addresses.js';
export type { AgentIdentity } from './identity/agent-identity.js';
export { BUILD } from './identity/build.js';
export { Agent } from './lifecycle/agent.js';
export type { AgentDeps } from './lifecycle/agent.js';
export { loadConfiguredExtensions } from './process/configured-extensions.js';
export type { Reloadable } from './reload/reloader.js';
export type { StatsSection } from './stats/stats-section.js';
