import { token } from '@steppe/runtime/di';
import type * as core from '../index.js';

/** Contribution point: methods that this agent serves. The key is the method name. */
export type RpcContribution = core.RpcContribution;
export const RpcContribution = token<core.RpcContribution>('@steppe/rpc/RpcContribution');

/** Contribution point: methods that a client agent serves on its reverse link. The key is the method name. */
export type ReverseRpcContribution = core.RpcContribution;
export const ReverseRpcContribution = token<core.RpcContribution>('@steppe/rpc/ReverseRpcContribution');

export type RpcClient = core.RpcClient;
export const RpcClient = token<core.RpcClient>('@steppe/rpc/RpcClient');

export type RpcServer = core.RpcServer;
export const RpcServer = token<core.RpcServer>('@steppe/rpc/RpcServer');

/** The client agents that a server can call. */
export type ReverseSessions = core.ReverseSessions;
export const ReverseSessions = token<core.ReverseSessions>('@steppe/rpc/ReverseSessions');

/** The connection on which servers call a client agent. */
export type ReverseLink = core.ReverseLink;
export const ReverseLink = token<core.ReverseLink>('@steppe/rpc/ReverseLink');

/** How this agent identifies itself to peers. Read for each connection. */
export type RpcSelf = () => core.RpcIdentity;
export const RpcSelf = token<() => core.RpcIdentity>('@steppe/rpc/RpcSelf');

/** The node of a client agent on its reverse link. Read for each connection; `undefined` until there is a node. */
export type ReverseSelf = () => core.ReverseNode | undefined;
export const ReverseSelf = token<() => core.ReverseNode | undefined>('@steppe/rpc/ReverseSelf');

/** The keys with which this server verifies nodes. */
export type NodeKeys = core.NodeKeys;
export const NodeKeys = token<core.NodeKeys>('@steppe/rpc/NodeKeys');

/** RPC addresses of the servers for a client agent's reverse link, the preferred one first. */
export type ReverseServers = () => readonly string[];
export const ReverseServers = token<() => readonly string[]>('@steppe/rpc/ReverseServers');

export type RpcSecurity = core.RpcSecurity;
export const RpcSecurity = token<core.RpcSecurity>('@steppe/rpc/RpcSecurity');

export type RpcServerOptions = core.RpcServerOptions;
export const RpcServerOptions = token<core.RpcServerOptions>('@steppe/rpc/RpcServerOptions');

export type ReverseLinkOptions = core.ReverseLinkOptions;
export const ReverseLinkOptions = token<core.ReverseLinkOptions>('@steppe/rpc/ReverseLinkOptions');

export type RpcClientOptions = core.RpcClientOptions;
export const RpcClientOptions = token<core.RpcClientOptions>('@steppe/rpc/RpcClientOptions');
