import type { UploadPeers as Peers } from '@steppe/region/internal';
import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';
// oxlint-disable-next-line no-restricted-imports -- The rule cannot see which names of a namespace are used.
import type * as region from '@steppe/region';

/** Replaceable: information about the cluster. */
export type ClusterView = core.ClusterView;
export const ClusterView = token<core.ClusterView>('@steppe/agent/ClusterView');

/** `AgentHost`, as a server sees it. */
export type ServerHost = core.ServerHost;
export const ServerHost = token<core.ServerHost>('@steppe/agent/AgentHost');

/** Job settings from the agent's configuration. */
export type JobSettings = region.JobSettings;
export const JobSettings = token<region.JobSettings>('@steppe/agent/JobSettings');

/** Contribution point: kinds of objects that `/v1/search` finds. */
export type SearchContext = region.SearchContext;
export const SearchContext = token<region.SearchContext>('@steppe/agent/SearchContext');

/** Contribution point: tables whose changes appear in `/v1/event/stream`. */
export type EventSource = region.EventSource;
export const EventSource = token<region.EventSource>('@steppe/agent/EventSource');

/** Port: the other servers, as holders of uploads; the server role binds it. */
export const UploadPeers = token<Peers>('@steppe/agent/UploadPeers');
