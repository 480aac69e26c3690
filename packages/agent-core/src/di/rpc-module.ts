import { Clock, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { AgentConfig } from '@steppe/config/di';
import { RpcClientOptions, RpcSecurity, RpcSelf } from '@steppe/rpc/di';
import { Secret } from '@steppe/values';
import { ContainerModule } from 'inversify';
import { randomBytes } from 'node:crypto';
import { AdmissionRequests } from '../closed-ports/admission-requests.js';
import { ClientKeys } from '../rpc/client-keys.js';
import { staysAlone } from '../rpc/lone-server.js';
import { RpcCertificates } from '../rpc/rpc-certificates.js';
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
    ({ config, certificates, clientKeys, membership }) => ({
      insecure: config.insecure,
      ownKey: staysAlone(config) ? new Secret(randomBytes(32).toString('base64')) : undefined,
      tls: () => certificates.current,
      // A server uses the current keys of the gossip pool. Client agents may still have the key in their configuration.
      clusterKeys: () => membership?.localKeys() ?? [config.server.encrypt],
      clientKeys: () => clientKeys.current,
    }),
  );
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
