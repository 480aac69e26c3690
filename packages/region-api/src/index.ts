/**
 * The resources of a region in the HTTP API.
 * @packageDocumentation
 */
export type { ServerHost } from './shared/server-host.js';
export type {
  BlockingReadOptions,
  ClusterView,
  MembersView,
  NodePage,
  ReadOptions,
  StateRead,
  StateServer,
} from './shared/cluster-view.js';
