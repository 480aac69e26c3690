import { Fingerprinter } from '@steppe/client/di';
import { PortFilter } from '@steppe/client/internal';
import { machineInterfaces } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import { CLOSED_PORTS_ATTRIBUTE } from '@steppe/domain/internal';
import { Clock, namedLogger, optional, provide, Startable, token } from '@steppe/runtime/di';
import { reservedName } from '@steppe/values/internal';
import { ContainerModule } from 'inversify';
import { AdmissionRoutes } from '../closed-ports/admission-routes.js';
import { ClosedPorts } from '../closed-ports/closed-ports.js';
import { exposureOf } from '../closed-ports/exposure.js';
import { RpcCertificates } from '../rpc/rpc-certificates.js';
import { HttpRouteContribution, StatsSection } from './tokens.js';

/** Checks whether a certificate in PEM belongs to an evicted machine. Only servers bind this token. */
export const RevocationCheck = token<(certificate: string) => boolean>('@steppe/agent-core/RevocationCheck');

/** The parts of `close_ports` that every agent has. */
export const closedPortsModule = new ContainerModule(({ bind }) => {
  provide(
    bind(ClosedPorts),
    { config: AgentConfig, clock: Clock, logger: namedLogger('agent.ports') },
    // A refused agent must learn it at once, so that it asks for admission before its heartbeat is overdue.
    (deps) => new ClosedPorts({ ...deps, filterOf: (table) => new PortFilter({ table, refusal: 'reject' }, deps) }),
  );
  bind(Startable).toService(ClosedPorts);
  provide(
    bind(HttpRouteContribution),
    {
      config: AgentConfig,
      ports: ClosedPorts,
      certificates: RpcCertificates,
      isRevoked: optional(RevocationCheck),
      clock: Clock,
    },
    ({ config, ...deps }) => new AdmissionRoutes({ ...deps, region: config.region }),
  );
  provide(bind(StatsSection), { config: AgentConfig, ports: ClosedPorts }, ({ config, ports }) => ({
    name: reservedName('exposure'),
    read: () => {
      const own = machineInterfaces().map(({ address }) => address);
      const { publicAddresses, listening } = exposureOf(config, own);
      if (publicAddresses.length === 0) return {};
      return { open_addresses: ports.isInForce ? '' : listening.join(), public_addresses: publicAddresses.join() };
    },
  }));
});

/** The parts of `close_ports` for agents with the client role. */
export const closedNodeModule = new ContainerModule(({ bind }) => {
  provide(bind(Fingerprinter), { ports: ClosedPorts }, ({ ports }) => ({
    name: reservedName('closed-ports'),
    fingerprint: async () => ({ attributes: ports.isInForce ? { [CLOSED_PORTS_ATTRIBUTE]: 'true' } : {} }),
  }));
});
