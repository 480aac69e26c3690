import type { AllocHookContext } from '@steppe/client';
import type { CheckResult } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import type { OfferedService } from '../registration/offered-service.js';
import type { FollowedServices, ServiceFollower } from '../registration/service-follower.js';
import { CheckLimiter } from './check-limiter.js';
import { checksOf } from './check-target.js';
import { CheckRestarts } from './check-restarts.js';
import type { CheckState } from './check-state.js';
import { ScheduledCheck } from './scheduled-check.js';

export interface ServiceChecksDeps {
  readonly clock: Clock;
  /** Whether this node runs the checks of a service itself. */
  readonly holds: (service: OfferedService) => boolean;
}

type SharedDeps = ServiceChecksDeps & { readonly limiter: CheckLimiter };

/** Runs the health checks of the services on this node. */
export class ServiceChecks implements ServiceFollower {
  readonly #deps: SharedDeps;
  readonly #allocations = new Map<string, AllocationChecks>();

  constructor(deps: ServiceChecksDeps) {
    this.#deps = { ...deps, limiter: new CheckLimiter(deps.clock) };
  }

  follow(allocation: AllocHookContext): FollowedServices {
    const checks = new AllocationChecks(allocation, this.#deps, () => this.#allocations.delete(allocation.id));
    this.#allocations.set(allocation.id, checks);
    return checks;
  }

  /** The checks of an allocation that run now. */
  of(allocId: string): readonly ScheduledCheck[] {
    return this.#allocations.get(allocId)?.running ?? [];
  }
}

class AllocationChecks implements FollowedServices {
  readonly #allocation: AllocHookContext;
  readonly #deps: SharedDeps;
  readonly #forget: () => void;
  readonly #restarts: CheckRestarts;
  readonly #checks = new Map<string, ScheduledCheck>();
  readonly #states = new Map<string, CheckState>();

  constructor(allocation: AllocHookContext, deps: SharedDeps, forget: () => void) {
    this.#allocation = allocation;
    this.#deps = deps;
    this.#forget = forget;
    this.#restarts = new CheckRestarts(allocation, deps);
  }

  get running(): readonly ScheduledCheck[] {
    return [...this.#checks.values()];
  }

  async offer(services: readonly OfferedService[], { isStopping }: { readonly isStopping: boolean }): Promise<void> {
    if (isStopping) {
      // The checks keep running during the shutdown delay, but no longer cause restarts.
      this.#restarts.watch([]);
      return;
    }
    const own = services.filter((offered) => this.#deps.holds(offered));
    const wanted = new Map(own.flatMap(checksOf).map((placed) => [placed.key, placed]));
    for (const [key, check] of this.#checks) {
      if (wanted.has(key)) continue;
      check.stop();
      this.#checks.delete(key);
      this.#states.delete(key);
    }
    for (const [key, placed] of wanted) {
      if (this.#checks.has(key)) continue;
      const scheduled = new ScheduledCheck(placed, {
        ...this.#deps,
        allocation: this.#allocation,
        onResult: () => this.#recordResult(key),
      });
      this.#checks.set(key, scheduled);
      scheduled.start();
    }
    this.#restarts.watch(this.running);
  }

  killing(): void {
    this.release();
    this.#checks.clear();
    this.#forget();
  }

  release(): void {
    for (const check of this.#checks.values()) check.stop();
    this.#restarts.watch([]);
  }

  checks(): readonly CheckResult[] {
    return this.running.map(({ result }) => result);
  }

  /** Reports to the servers when the state of a check changes. */
  #recordResult(key: string): void {
    const state = this.#checks.get(key)?.state;
    if (state === undefined || this.#states.get(key) === state) return;
    this.#states.set(key, state);
    this.#allocation.changed();
  }
}
