import { AllocationHook, ConsulApi, Fingerprinter, NodeIdentity } from '@steppe/client/di';
import { consulSettings } from '@steppe/config/internal';
import { AgentConfig } from '@steppe/config/di';
import { Clock, many, namedLogger, optional, provide, Startable, token } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ServiceChecks } from '../checks/service-checks.js';
import { ConsulConnection } from '../consul/consul-connection.js';
import { AllocHealth } from '../health/alloc-health.js';
import { UnhealthyRestarts } from '../health/unhealthy-restarts.js';
import type { OfferedService } from '../registration/offered-service.js';
import { RegionRegistry } from '../registration/region-registry.js';
import { ServicesHook } from '../registration/services-hook.js';
import { ServiceFollower } from './tokens.js';

/** `undefined` if the configuration has no Consul. */
type Consul = ConsulConnection | undefined;
const Consul = token<Consul>('@steppe/services/Consul');

const isForConsul = ({ service }: OfferedService): boolean => service.provider === 'consul';

/** Selects the services of the native registry, which also takes those for Consul if there is no Consul. */
const isNative =
  (consul: Consul) =>
  (offered: OfferedService): boolean =>
    consul === undefined || !isForConsul(offered);

/** Binds service registration, health checks, and allocation health. */
export const servicesModule = new ContainerModule(({ bind }) => {
  provide(
    bind(Consul),
    { config: AgentConfig, node: optional(NodeIdentity), clock: Clock, logger: namedLogger('consul') },
    ({ config, node, ...deps }) => {
      const settings = consulSettings(config);
      const owner = node && { nodeId: node.id, address: config.advertise.http };
      return settings && new ConsulConnection(settings, { ...deps, owner, holds: isForConsul });
    },
  );
  provide(
    bind(Startable),
    { consul: Consul },
    ({ consul }): Startable => ({
      name: 'services in Consul',
      // Stops after the tasks, whose services it deregisters.
      phase: 'membership',
      start: async () => consul?.start(),
      stop: async () => consul?.stop(),
    }),
  );
  provide(
    bind(Fingerprinter),
    { consul: Consul },
    ({ consul }) => consul?.fingerprinter ?? { name: 'consul', fingerprint: async () => ({ attributes: {} }) },
  );
  provide(bind(ConsulApi), { consul: Consul }, ({ consul }) => consul?.client);

  provide(
    bind(ServiceChecks),
    { clock: Clock, consul: Consul },
    ({ clock, consul }) => new ServiceChecks({ clock, holds: isNative(consul) }),
  );
  provide(
    bind(RegionRegistry),
    { checks: ServiceChecks, consul: Consul },
    ({ checks, consul }) => new RegionRegistry({ checks, holds: isNative(consul) }),
  );
  for (const follower of [RegionRegistry, ServiceChecks]) bind(ServiceFollower).toService(follower);
  provide(
    bind(ServicesHook),
    { followers: many(ServiceFollower), consul: Consul },
    ({ followers, consul }) =>
      new ServicesHook({ followers: consul === undefined ? followers : [...followers, consul.registry] }),
  );
  provide(
    bind(AllocHealth),
    { clock: Clock, checks: ServiceChecks, consul: Consul, services: ServicesHook },
    ({ clock, checks, consul, services }) =>
      new AllocHealth({
        clock,
        unregistered: (id) => services.unregistered(id),
        checks: { of: (id) => [...checks.of(id), ...(consul?.registry.of(id) ?? [])] },
      }),
  );
  for (const hook of [ServicesHook, AllocHealth]) bind(AllocationHook).toService(hook);
  provide(bind(AllocationHook), { clock: Clock, checks: ServiceChecks }, (deps) => new UnhealthyRestarts(deps));
});
