import type { AllocHookContext } from '@steppe/client';
import type { AllocReport, ReportedService } from '@steppe/domain';
import type { CheckState } from '../checks/check-state.js';
import type { ServiceChecks } from '../checks/service-checks.js';
import type { OfferedService } from './offered-service.js';
import type { FollowedServices, ServiceFollower } from './service-follower.js';

/** How long the tasks of an allocation wait for the registration, milliseconds. */
const WAIT_MS = 5_000;

export interface RegionRegistryDeps {
  /** Whether a service belongs to this registry. */
  readonly holds: (service: OfferedService) => boolean;
  readonly checks: Pick<ServiceChecks, 'of'>;
}

/** From good to bad. */
const STATES: readonly CheckState[] = ['pending', 'passing', 'warning', 'critical'];
/** From good to bad, for service discovery: a service is healthy only when all its checks have passed. */
const HEALTH: readonly CheckState[] = ['passing', 'warning', 'pending', 'critical'];

/**
 * Native service registration: nodes report services together with the allocation's status, so that both are written
 * atomically, and retried until the servers have them.
 */
export class RegionRegistry implements ServiceFollower {
  readonly #deps: RegionRegistryDeps;

  constructor(deps: RegionRegistryDeps) {
    this.#deps = deps;
  }

  follow(allocation: AllocHookContext): FollowedServices {
    let services: readonly ReportedService[] | undefined;
    return {
      offer: async (offered) => {
        const own = offered.filter((each) => this.#deps.holds(each));
        // Allocations that never had a service omit the field.
        if (own.length === 0 && services === undefined) return;
        services = own.map((each) => reported(each, allocation));
        if (!allocation.isRestored) {
          await allocation.reported(WAIT_MS);
          return;
        }
        // Recovery of running tasks must not wait for the servers.
        allocation.changed();
      },
      report: (): Partial<AllocReport> => {
        if (services !== undefined) return { services: this.#withStatus(services, allocation.id) };
        return hasLostServices(allocation) ? { services: [] } : {};
      },
    };
  }

  /** Adds the health of each service with checks, and the status that Consul would report. */
  #withStatus(services: readonly ReportedService[], allocId: string): readonly ReportedService[] {
    const ranks = new Map<string, { readonly status: number; readonly health: number }>();
    for (const { serviceId, state, health } of this.#deps.checks.of(allocId)) {
      const worst = ranks.get(serviceId);
      ranks.set(serviceId, {
        status: Math.max(worst?.status ?? 0, STATES.indexOf(state)),
        health: Math.max(worst?.health ?? 0, HEALTH.indexOf(health)),
      });
    }
    return services.map((service) => {
      const worst = ranks.get(service.id);
      if (worst === undefined) return service;
      const status = STATES[worst.status] ?? 'pending';
      const consul = service.consul && { ...service.consul, status: status === 'pending' ? '' : status };
      return { ...service, health: HEALTH[worst.health] ?? 'pending', ...(consul && { consul }) };
    });
  }
}

/** Whether all tasks with services have ended while the agent was down. No hook is called for that. */
function hasLostServices(allocation: AllocHookContext): boolean {
  if (!allocation.isRestored || allocation.current().group.services.length > 0) return false;
  const owners = allocation.tasks().filter((task) => task.task().services.length > 0);
  return owners.length > 0 && owners.every((task) => task.state().state !== 'running');
}

function reported({ id, address, port, service }: OfferedService, allocation: AllocHookContext): ReportedService {
  const { node } = allocation.current();
  const { meta, name: serviceName, provider, tags } = service;
  return {
    id,
    serviceName,
    tags,
    // Others cannot know which node an empty address means.
    address: address || (node.attributes['unique.network.ip-address'] ?? ''),
    port,
    // Reports may be sent before the checks are scheduled.
    ...(service.checks.length > 0 && { health: 'pending' }),
    ...(provider === 'nomad' ? {} : { consul: { meta, status: '' } }),
  };
}
