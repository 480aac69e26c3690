import { AgentConfig } from '@steppe/config/di';
import { Membership } from '@steppe/gossip/di';
import { RpcClientOptions, RpcSecurity, RpcSelf } from '@steppe/rpc/di';
import { Logger, Startable } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { ClientKeys } from '../rpc/client-keys.js';
import { RpcCertificates } from '../rpc/rpc-certificates.js';
import { SecurityWarnings } from '../rpc/security-warnings.js';
import { maybe } from './injection.js';
import { AgentIdentity, Reloadable } from './tokens.js';

/** Binds the identity, credentials and options with which an agent of either role makes and accepts calls. */
export function bindRpcSettings(bind: Bind): void {
  bind(RpcSelf).toResolvedValue(
    ({ roles, region, serverId = '' }: AgentIdentity) =>
      () => ({ role: roles.server ? ('server' as const) : ('client' as const), region, id: serverId }),
    [AgentIdentity],
  );
  bind(RpcCertificates).toResolvedValue((config: AgentConfig) => new RpcCertificates(config), [AgentConfig]);
  bind(Reloadable).toService(RpcCertificates);
  bind(ClientKeys).toResolvedValue((config: AgentConfig) => new ClientKeys(config), [AgentConfig]);
  bind(Reloadable).toService(ClientKeys);
  bind(RpcSecurity).toResolvedValue(
    (
      { insecure, server }: AgentConfig,
      certificates: RpcCertificates,
      clientKeys: ClientKeys,
      membership: Membership | undefined,
    ) => ({
      insecure,
      tls: () => certificates.current,
      // A server uses the current keys of the gossip pool. Client agents may still have the key in their configuration.
      clusterKeys: () => membership?.localKeys() ?? (server.encrypt.isEmpty ? [] : [server.encrypt]),
      clientKeys: () => clientKeys.current,
    }),
    [AgentConfig, RpcCertificates, ClientKeys, maybe(Membership)],
  );
  bind(SecurityWarnings).toResolvedValue(
    (config: AgentConfig, certificates: RpcCertificates, membership: Membership | undefined, logger: Logger) =>
      new SecurityWarnings(config, { certificates, membership, logger: logger.named('agent') }),
    [AgentConfig, RpcCertificates, maybe(Membership), Logger],
  );
  bind(Startable).toService(SecurityWarnings);
  bind(Reloadable).toService(SecurityWarnings);
  bind(RpcClientOptions).toResolvedValue(
    ({ rpc }: AgentConfig) => ({
      dialTimeoutMs: rpc.dialTimeoutMs,
      keepAliveIntervalMs: rpc.keepAliveIntervalMs,
      keepAliveTimeoutMs: rpc.connectionWriteTimeoutMs,
    }),
    [AgentConfig],
  );
}
