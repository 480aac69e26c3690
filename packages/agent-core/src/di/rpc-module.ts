import { Clock, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { AgentConfig } from '@steppe/config/di';
import { RpcClientOptions, RpcSecurity, RpcSelf } from '@steppe/rpc/di';
import { ContainerModule } from 'inversify';
import { AdmissionRequests } from '../closed-ports/admission-requests.js';
import { ClientKeys } from '../rpc/client-keys.js';
import { RpcCertificates } from '../rpc/rpc-certificates.js';
import { SecurityWarnings } from '../rpc/security-warnings.js';
import { TlsMonitor } from '../tls/tls-monitor.js';
import { AgentIdentity, LocalMember, Reloadable } from './tokens.js';

/** The identity, credentials and options with which an agent of either role makes and accepts calls. */
export const rpcModule = new ContainerModule(({ bind }) => {
  provide(bind(RpcSelf), { identity: AgentIdentity }, ({ identity: { roles, region, serverId = '' } }) => () => ({
    role: roles.server ? ('server' as const) : ('client' as const),
    region,
    id: serverId,
  }));
  provide(bind(RpcCertificates), { config: AgentConfig, monitor: TlsMonitor }, ({ config, monitor }) => {
    try {
      return new RpcCertificates(config);
    } catch (error) {
      // The full check says which file is wrong, and why.
      monitor.assertUsable();
      throw error;
    }
  });
  bind(Reloadable).toService(RpcCertificates);
  provide(bind(ClientKeys), { config: AgentConfig }, ({ config }) => new ClientKeys(config));
  bind(Reloadable).toService(ClientKeys);
  provide(
    bind(RpcSecurity),
    { config: AgentConfig, certificates: RpcCertificates, clientKeys: ClientKeys, membership: optional(LocalMember) },
    ({ config: { insecure, server }, certificates, clientKeys, membership }) => ({
      insecure,
      tls: () => certificates.current,
      // A server uses the current keys of the gossip pool. Client agents may still have the key in their configuration.
      clusterKeys: () => membership?.localKeys() ?? (server.encrypt.isEmpty ? [] : [server.encrypt]),
      clientKeys: () => clientKeys.current,
    }),
  );
  provide(
    bind(SecurityWarnings),
    {
      config: AgentConfig,
      membership: optional(LocalMember),
      logger: namedLogger('agent'),
    },
    ({ config, ...deps }) => new SecurityWarnings(config, deps),
  );
  bind(Startable).toService(SecurityWarnings);
  bind(Reloadable).toService(SecurityWarnings);
  provide(
    bind(AdmissionRequests),
    { config: AgentConfig, certificates: RpcCertificates, clock: Clock, logger: namedLogger('agent.ports') },
    (deps) => new AdmissionRequests(deps),
  );
  bind(Startable).toService(AdmissionRequests);
  provide(
    bind(RpcClientOptions),
    { config: AgentConfig, admission: AdmissionRequests },
    ({ config: { rpc }, admission }) => ({
      onRefused: (address: string) => admission.ask(address),
      dialTimeoutMs: rpc.dialTimeoutMs,
      keepAliveIntervalMs: rpc.keepAliveIntervalMs,
      keepAliveTimeoutMs: rpc.connectionWriteTimeoutMs,
    }),
  );
});
