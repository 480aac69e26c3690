import type { AllocHookContext } from '@steppe/client';
import type { CheckResult } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import type { OfferedService } from '../registration/offered-service.js';
import type { FollowedServices, ServiceFollower } from '../registration/service-follower.js';
import { CheckHealth } from './check-health.js';
import { CheckLimiter } from './check-limiter.js';
import { CheckNotices } from './check-notices.js';
import { checksOf } from './check-target.js';
import { CheckRestarts } from './check-restarts.js';
import { ScheduledCheck } from './scheduled-check.js';

export interface ServiceChecksDeps {
  readonly clock: Clock;
  /** Whether this node runs the checks of a service itself. */
  readonly holds: (service: OfferedService) => boolean;
}

/** Bounds the results that are kept of checks which in-place updates have removed. */
const MAX_KEPT_FAILURES = 32;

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
  readonly #notices: CheckNotices;
  readonly #health: CheckHealth;
  readonly #checks = new Map<string, ScheduledCheck>();
  /** The state and health that each check had at its last result. */
  readonly #states = new Map<string, string>();
  /** The latest results of failing checks by ID, which explain the allocation's end afterwards. */
  readonly #failures = new Map<string, CheckResult>();
  #isStopping = false;
  #isKilled = false;

  constructor(allocation: AllocHookContext, deps: SharedDeps, forget: () => void) {
    this.#allocation = allocation;
    this.#deps = deps;
    this.#forget = forget;
    this.#restarts = new CheckRestarts(allocation, deps);
    this.#notices = new CheckNotices(allocation, deps);
    this.#health = new CheckHealth(allocation);
  }

  get running(): readonly ScheduledCheck[] {
    return [...this.#checks.values()];
  }

  async offer(services: readonly OfferedService[], { isStopping }: { readonly isStopping: boolean }): Promise<void> {
    this.#isStopping = isStopping;
    if (isStopping) {
      // The checks keep running during the shutdown delay, but no longer cause restarts or events.
      this.#restarts.watch([]);
      for (const check of this.#checks.values()) this.#notices.forget(check);
      return;
    }
    const own = services.filter((offered) => this.#deps.holds(offered));
    const wanted = new Map(own.flatMap(checksOf).map((placed) => [placed.key, placed]));
    const removed: ScheduledCheck[] = [];
    for (const [key, check] of this.#checks) {
      if (wanted.has(key)) continue;
      removed.push(check);
      this.#stop(check);
      this.#checks.delete(key);
      this.#states.delete(key);
    }
    for (const [key, placed] of wanted) {
      if (this.#checks.has(key)) continue;
      const scheduled = new ScheduledCheck(placed, {
        ...this.#deps,
        allocation: this.#allocation,
        health: this.#health,
        onResult: () => this.#recordResult(key),
      });
      this.#checks.set(key, scheduled);
      scheduled.start();
    }
    this.#health.forgetRemoved(removed, this.running);
    this.#restarts.watch(this.running);
  }

  killing(): void {
    this.#isKilled = true;
    this.release();
    this.#checks.clear();
    this.#forget();
  }

  release(): void {
    for (const check of this.#checks.values()) this.#stop(check);
    this.#restarts.watch([]);
  }

  checks(): readonly CheckResult[] {
    if (this.#isKilled && this.#checks.size === 0) return [...this.#failures.values()];
    return this.running.map(({ result }) => result);
  }

  #stop(check: ScheduledCheck): void {
    check.stop();
    this.#notices.forget(check);
  }

  #keepFailure({ result }: ScheduledCheck): void {
    this.#failures.delete(result.id);
    if (result.status === 'failure') this.#failures.set(result.id, result);
    for (const id of [...this.#failures.keys()].slice(0, -MAX_KEPT_FAILURES)) this.#failures.delete(id);
  }

  /** Reports to the servers when the state of a check changes. */
  #recordResult(key: string): void {
    const check = this.#checks.get(key);
    if (check === undefined) return;
    if (!this.#isStopping && !this.#isKilled) {
      this.#keepFailure(check);
      this.#notices.observe(check);
    }
    const states = `${check.state} ${check.health}`;
    if (this.#states.get(key) === states) return;
    this.#states.set(key, states);
    this.#allocation.changed();
  }
}
