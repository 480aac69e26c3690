// The parts of the test kit that benchmarks use.
export { CLIENT_KEY, CLUSTER_KEY } from './agent-config.js';
export type { BuiltAgent } from './built-agent.js';
export { Cluster } from './cluster.js';
export { steppePath } from './programs.js';
