import { AllocationHook, ConsulApi, Fingerprinter } from '@steppe/client/di';
import { consulSettings } from '@steppe/config';
import { AgentConfig } from '@steppe/config/di';
import { Clock, Logger, Startable, token } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import { ServiceChecks } from '../checks/service-checks.js';
import { ConsulConnection } from '../consul/consul-connection.js';
import { AllocHealth } from '../health/alloc-health.js';
import type { OfferedService } from '../registration/offered-service.js';
import { RegionRegistry } from '../registration/region-registry.js';
import { ServicesHook } from '../registration/services-hook.js';
import { ServiceFollower } from './tokens.js';

/** `undefined` if the configuration has no Consul. */
type Consul = ConsulConnection | undefined;
const Consul = token<Consul>('@steppe/services/Consul');

const isForConsul = ({ service }: OfferedService): boolean => service.provider === 'consul';

/** Binds the registration of services, their checks, and the health of allocations. */
export const servicesModule = new ContainerModule(({ bind }) => {
  bind(Consul)
    .toResolvedValue(
      (config: AgentConfig, clock: Clock, logger: Logger) => {
        const settings = consulSettings(config);
        if (settings === undefined) return undefined;
        return new ConsulConnection(settings, { clock, logger: logger.named('consul'), holds: isForConsul });
      },
      [AgentConfig, Clock, Logger],
    )
    .inSingletonScope();
  bind(Startable).toResolvedValue(
    // Stops after the tasks, whose services it removes.
    (consul: Consul) => ({
      name: 'services in Consul',
      phase: 'membership',
      start: async () => consul?.start(),
      stop: async () => consul?.stop(),
    }),
    [Consul],
  );
  bind(Fingerprinter).toResolvedValue(
    (consul: Consul) => consul?.fingerprinter ?? { name: 'consul', fingerprint: async () => ({ attributes: {} }) },
    [Consul],
  );
  bind(ConsulApi).toResolvedValue((consul: Consul) => consul?.client, [Consul]);

  /** Without Consul, its services belong to the region's registry. */
  const holds =
    (consul: Consul) =>
    (offered: OfferedService): boolean =>
      consul === undefined || !isForConsul(offered);
  bind(ServiceChecks)
    .toResolvedValue(
      (clock: Clock, consul: Consul) => new ServiceChecks({ clock, holds: holds(consul) }),
      [Clock, Consul],
    )
    .inSingletonScope();
  bind(RegionRegistry)
    .toResolvedValue(
      (checks: ServiceChecks, consul: Consul) => new RegionRegistry({ checks, holds: holds(consul) }),
      [ServiceChecks, Consul],
    )
    .inSingletonScope();
  for (const follower of [RegionRegistry, ServiceChecks]) bind(ServiceFollower).toService(follower);
  bind(ServicesHook)
    .toResolvedValue(
      (followers: ServiceFollower[], consul: Consul) =>
        new ServicesHook({ followers: consul === undefined ? followers : [...followers, consul.registry] }),
      [{ serviceIdentifier: ServiceFollower, isMultiple: true }, Consul],
    )
    .inSingletonScope();
  bind(AllocHealth)
    .toResolvedValue(
      (clock: Clock, checks: ServiceChecks, consul: Consul, services: ServicesHook) =>
        new AllocHealth({
          clock,
          unregistered: (id) => services.unregistered(id),
          checks: { of: (id) => [...checks.of(id), ...(consul?.registry.of(id) ?? [])] },
        }),
      [Clock, ServiceChecks, Consul, ServicesHook],
    )
    .inSingletonScope();
  for (const hook of [ServicesHook, AllocHealth]) bind(AllocationHook).toService(hook);
});
