import { ClientRuntime } from '@steppe/client/di';
import { RpcClient } from '@steppe/rpc/di';
import { Clock, Metrics, namedLogger, optional, provide, Random, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { CertificateIssuer } from '../certificates/certificate-issuer.js';
import { CertificateRenewal } from '../certificates/certificate-renewal.js';
import { ownSource } from '../certificates/own-source.js';
import { ServerSource } from '../certificates/server-source.js';
import { JoinResolver } from '../join/join-resolver.js';
import { Reloader } from '../reload/reloader.js';
import { RpcCertificates } from '../rpc/rpc-certificates.js';
import { Reloadable } from './tokens.js';

/** Issues certificates on servers, and renews the agent's own. */
export const certificatesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(CertificateIssuer),
    { reloader: Reloader, clock: Clock },
    ({ reloader, clock }) => new CertificateIssuer({ config: () => reloader.config, clock }),
  );
  bind(Startable).toService(CertificateIssuer);
  bind(Reloadable).toService(CertificateIssuer);
  provide(
    bind(CertificateRenewal),
    {
      reloader: Reloader,
      issuer: CertificateIssuer,
      certificates: RpcCertificates,
      client: optional(ClientRuntime),
      rpc: RpcClient,
      resolver: JoinResolver,
      clock: Clock,
      random: Random,
      logger: namedLogger('agent.tls'),
      metrics: Metrics,
    },
    ({ issuer, certificates, client, rpc, resolver, ...deps }) => {
      const { reloader } = deps;
      const source =
        reloader.config.server.enabled || client === undefined
          ? ownSource(reloader.config, issuer)
          : new ServerSource({ config: () => reloader.config, client, rpc, resolver, clock: deps.clock });
      return new CertificateRenewal({ ...deps, source, certificate: () => String(certificates.current?.cert ?? '') });
    },
  );
  bind(Startable).toService(CertificateRenewal);
  bind(Reloadable).toService(CertificateRenewal);
});
