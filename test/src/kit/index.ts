// The parts of the test kit that benchmarks use.
export { CLIENT_KEY, CLUSTER_KEY } from './agent-config.js';
export { ApiClient } from './api-client.js';
export type { AgentOptions, BuiltAgent } from './built-agent.js';
export type { ClusterOptions } from './cluster.js';
export { Cluster } from './cluster.js';
export { steppePath } from './programs.js';
export { instancesJob, loopbackAddresses } from './service-instances.js';
export { writeExpressProject, writeExpressSource } from './express-project.js';
