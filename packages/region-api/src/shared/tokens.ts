import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';
import type { JobSettings as RegionJobSettings } from '@steppe/region';

/** Replaceable: information about the cluster. */
export type ClusterView = core.ClusterView;
export const ClusterView = token<core.ClusterView>('@steppe/agent/ClusterView');

/** `AgentHost`, as a server sees it. */
export type ServerHost = core.ServerHost;
export const ServerHost = token<core.ServerHost>('@steppe/agent/AgentHost');

/** Job settings from the agent's configuration. */
export type JobSettings = RegionJobSettings;
export const JobSettings = token<RegionJobSettings>('@steppe/agent/JobSettings');
