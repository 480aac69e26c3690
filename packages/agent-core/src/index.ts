/**
 * The services of every agent, whatever its roles.
 * @packageDocumentation
 */
export type { AgentHost } from './lifecycle/agent-host.js';
export { nodeHost, nodeProcess } from './process/node-process.js';
export { runAgentCommand } from './process/run-agent-command.js';
export { apiDocument } from './api/api-document.js';
export type { AuditVerdict } from './audit/verify-audit-log.js';
export { verifyAuditLog } from './audit/verify-audit-log.js';
export { HEALTHY } from './health/health-check.js';
export type { HealthCheck, HealthCheckOptions, HealthResult } from './health/health-check.js';
export { AgentAddresses } from './identity/agent-addresses.js';
export type { AgentIdentity } from './identity/agent-identity.js';
export { memberName } from './identity/agent-identity.js';
export { BUILD, versionText } from './identity/build.js';
export { Agent } from './lifecycle/agent.js';
export type { AgentDeps } from './lifecycle/agent.js';
export { AGENT_METRICS } from './metrics/agent-metrics.js';
export { loadConfiguredExtensions } from './process/configured-extensions.js';
export type { AgentProcess, AgentSignal } from './process/run-agent.js';
export { runAgent } from './process/run-agent.js';
export type { Reloadable } from './reload/reloader.js';
export type { StatsSection } from './stats/stats-section.js';
