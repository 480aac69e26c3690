/**
 * The resources of a region in the HTTP API.
 * @packageDocumentation
 */
export { defineResource } from './resource.js';
export type { ServerHost } from './shared/server-host.js';
export type { ClusterView, MembersView, NodePage, StateServer } from './shared/cluster-view.js';
export type { BlockingReadOptions, ReadOptions, StateRead } from '@steppe/region';
