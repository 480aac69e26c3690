import type { ConsulClient } from '#consul-client';
import type { AllocHookContext } from '@steppe/client';
import type { ServiceCheck } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';
import { CheckLimiter } from '../checks/check-limiter.js';
import { checksOf, namedTask, type PlacedCheck } from '../checks/check-target.js';
import { CheckRestarts } from '../checks/check-restarts.js';
import type { WatchedCheck } from '../checks/watched-check.js';
import type { OfferedService } from '../registration/offered-service.js';
import type { FollowedServices, ServiceFollower } from '../registration/service-follower.js';
import { consulCheckId } from './consul-check-id.js';
import { consulService } from './consul-service.js';
import type { ConsulSync } from './consul-sync.js';
import { ScriptReport } from './script-report.js';

export interface ConsulRegistryDeps {
  readonly client: Pick<ConsulClient, 'write'>;
  readonly sync: Pick<ConsulSync, 'replace' | 'pollState'>;
  readonly clock: Clock;
  /** Whether a service belongs to Consul. */
  readonly holds: (service: OfferedService) => boolean;
}

type SharedDeps = ConsulRegistryDeps & { readonly limiter: CheckLimiter };

/** How long the tasks of an allocation wait for Consul, milliseconds. */
const WAIT_MS = 5_000;

/** Registers services with Consul, which also runs their checks, except for scripts. */
export class ConsulRegistry implements ServiceFollower {
  readonly #deps: SharedDeps;
  readonly #allocations = new Map<string, ServicesInConsul>();

  constructor(deps: ConsulRegistryDeps) {
    this.#deps = { ...deps, limiter: new CheckLimiter(deps.clock) };
  }

  follow(allocation: AllocHookContext): FollowedServices {
    const services = new ServicesInConsul(allocation, this.#deps, (hasAny) => {
      if (hasAny) this.#allocations.set(allocation.id, services);
      else this.#allocations.delete(allocation.id);
    });
    return services;
  }

  /** The checks of an allocation. */
  of(allocId: string): readonly WatchedCheck[] {
    return this.#allocations.get(allocId)?.watched ?? [];
  }
}

class ServicesInConsul implements FollowedServices {
  readonly #allocation: AllocHookContext;
  readonly #deps: SharedDeps;
  readonly #onOffer: (hasAny: boolean) => void;
  readonly #restarts: CheckRestarts;
  readonly #scripts = new Map<string, ScriptReport>();
  #checks: ReadonlyMap<string, CheckInConsul> = new Map();
  #ids: readonly string[] = [];

  constructor(allocation: AllocHookContext, deps: SharedDeps, onOffer: (hasAny: boolean) => void) {
    this.#allocation = allocation;
    this.#deps = deps;
    this.#onOffer = onOffer;
    this.#restarts = new CheckRestarts(allocation, deps);
  }

  get watched(): readonly WatchedCheck[] {
    return [...this.#checks.values()];
  }

  async offer(services: readonly OfferedService[], { isStopping }: { readonly isStopping: boolean }): Promise<void> {
    const own = services.filter((offered) => this.#deps.holds(offered));
    if (own.length === 0 && this.#ids.length === 0) return;
    const { node } = this.#allocation.current();
    const registrations = own.map((offered) => consulService(offered, node));
    const ids = new Set(registrations.map(({ ID }) => ID));
    const gone = this.#ids.filter((id) => !ids.has(id));
    this.#ids = [...ids];
    this.#onOffer(ids.size > 0);
    this.#follow(own, { isStopping });
    const synced = this.#deps.sync.replace(gone, registrations);
    // Recovery of running tasks must not wait for Consul.
    if (!this.#allocation.isRestored) await this.#waitWithDeadline(synced);
  }

  killing(): void {
    this.release();
  }

  release(): void {
    for (const script of this.#scripts.values()) script.stop();
    this.#scripts.clear();
    this.#restarts.watch([]);
  }

  /** Keeps unchanged checks, so that their timers keep running. */
  #follow(services: readonly OfferedService[], { isStopping }: { readonly isStopping: boolean }): void {
    const before = this.#checks;
    const entries = services.flatMap(checksOf).map((placed) => {
      const id = consulCheckId(placed.offered.id, placed.check);
      const known = before.get(id);
      // The id leaves out settings that Consul does not know, such as `check_restart` and `task`.
      return [id, known?.placed.key === placed.key ? known : new CheckInConsul(id, placed, this.#deps.sync)] as const;
    });
    this.#checks = new Map(entries);
    for (const [id, script] of this.#scripts) {
      if (this.#checks.get(id) === before.get(id)) continue;
      script.stop();
      this.#scripts.delete(id);
    }
    for (const [id, { check, placed }] of this.#checks) {
      if (check.type !== 'script' || this.#scripts.has(id)) continue;
      const script = new ScriptReport(id, placed, { allocation: this.#allocation, ...this.#deps });
      this.#scripts.set(id, script);
      script.start();
    }
    this.#restarts.watch(isStopping ? [] : [...this.#checks.values()].map(({ ofRestarts }) => ofRestarts));
  }

  async #waitWithDeadline(synced: Promise<void>): Promise<void> {
    await raceDeadline({ clock: this.#deps.clock, timeoutMs: WAIT_MS }, () => synced).catch(() => undefined);
  }
}

/** A check whose state Consul knows. */
class CheckInConsul implements WatchedCheck {
  readonly check: ServiceCheck;
  readonly placed: PlacedCheck;
  readonly ofRestarts: WatchedCheck;
  readonly #state: () => WatchedCheck['state'];

  constructor(id: string, placed: PlacedCheck, sync: Pick<ConsulSync, 'pollState'>) {
    const { check, offered } = placed;
    this.check = check;
    this.placed = placed;
    this.#state = () => sync.pollState(id);
    const { result, task } = this;
    this.ofRestarts = {
      check,
      task,
      servedBy: namedTask(offered, check),
      result,
      // A Consul outage does not restart tasks.
      get state() {
        const state = sync.pollState(id);
        return state === 'pending' ? 'passing' : state;
      },
    };
  }

  get task(): string | undefined {
    return this.placed.offered.task;
  }

  get result(): WatchedCheck['result'] {
    return { service: this.placed.offered.service.name };
  }

  get state(): WatchedCheck['state'] {
    return this.#state();
  }
}
