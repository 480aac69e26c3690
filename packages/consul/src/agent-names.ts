export type Role = 'server' | 'client';

/** The ports of an agent, by their tags in Consul. */
export type PortTag = 'http' | 'rpc' | 'serf';

/** Steppe's agents begin the ids of their services like Nomad's. Those of tasks begin with `_nomad-task-`. */
export const idPrefix = (role: Role): string => `_nomad-${role}-`;

/** The key of an agent's region in the metadata of its services. Nomad's agents do not set it. */
export const REGION_KEY = 'steppe-region';
