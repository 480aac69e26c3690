import type { AllocationHook, AllocHookContext, AttachedHook, TaskHook, TaskHookContext } from '@steppe/client';
import { HOOK_ORDER, TASK_EVENTS } from '@steppe/client/internal';
import type { AllocReport, CheckResult, Service } from '@steppe/domain';
import { errorMessage } from '@steppe/values';
import { servicesOfGroup, servicesOfTask, type OfferedService } from './offered-service.js';
import type { FollowedServices, ServiceFollower } from './service-follower.js';

/** Registers group services before the first task starts, and task services while their task runs. */
export class ServicesHook implements AllocationHook {
  readonly name = 'group_services';
  readonly onlyDeclaredTokens: boolean = true;
  readonly remembersFiles?: boolean = false;
  readonly order = HOOK_ORDER.services;
  readonly #followers: readonly ServiceFollower[];
  readonly #allocations = new Map<string, AllocationServices>();

  constructor({ followers }: { readonly followers: readonly ServiceFollower[] }) {
    this.#followers = followers;
  }

  attach(allocation: AllocHookContext): AttachedHook {
    const { id } = allocation;
    const followers = this.#followers.map((follower) => follower.follow(allocation));
    const services = new AllocationServices(allocation, followers, () => {
      if (this.#allocations.get(id) === services) this.#allocations.delete(id);
    });
    this.#allocations.set(id, services);
    return services;
  }

  /** Names of services with checks that the job has now, but that could not be registered, or not yet. */
  unregistered(allocId: string): readonly string[] {
    return this.#allocations.get(allocId)?.unregistered ?? [];
  }
}

/** The key of the group among task names. */
const GROUP = Symbol('group');
type Owner = string | typeof GROUP;

class AllocationServices implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #followers: readonly FollowedServices[];
  readonly #forget: () => void;
  /** The group once it is prepared, and the tasks that run, with or without services. */
  readonly #offered = new Map<Owner, readonly OfferedService[]>();
  /** Owners whose services in {@link #offered} are not those of the current job. */
  readonly #outdated = new Set<Owner>();
  /** Whether a follower has refused the latest services. */
  #isRefused = false;

  constructor(allocation: AllocHookContext, followers: readonly FollowedServices[], forget: () => void) {
    this.#allocation = allocation;
    this.#followers = followers;
    this.#forget = forget;
  }

  get unregistered(): readonly string[] {
    const running = this.#allocation.tasks().filter((task) => task.state().state === 'running');
    const owners: readonly (readonly [Owner, readonly Service[]])[] = [
      [GROUP, this.#allocation.current().group.services],
      ...running.map((task) => [task.name, task.task().services] as const),
    ];
    return owners
      .filter(([owner]) => this.#isRefused || this.#outdated.has(owner) || !this.#offered.has(owner))
      .flatMap(([, services]) => services.filter(({ checks }) => checks.length > 0).map(({ name }) => name));
  }

  async prepare(): Promise<void> {
    this.#read();
    await this.#notify();
  }

  updated(): void {
    // The allocation is stopping, or reads all services when it is prepared.
    if (!this.#offered.has(GROUP)) return;
    const tasks = this.#allocation.tasks().filter(({ name }) => this.#offered.has(name));
    for (const task of [undefined, ...tasks]) {
      try {
        this.#read(task);
      } catch (error) {
        this.#note(error, task);
      }
    }
    this.#notify().catch((error: unknown) => this.#note(error));
  }

  async stopping(): Promise<void> {
    this.#offered.delete(GROUP);
    await this.#notify({ isStopping: true });
  }

  killing(): void {
    for (const follower of this.#followers) follower.killing?.();
  }

  async ended(): Promise<void> {
    this.#forget();
    this.#offered.clear();
    await this.stopping();
    this.killing();
  }

  release(): void {
    this.#forget();
    for (const follower of this.#followers) follower.release?.();
  }

  checks(): readonly CheckResult[] {
    return this.#followers.flatMap((follower) => follower.checks?.() ?? []);
  }

  report(): Partial<AllocReport> {
    return Object.assign({}, ...this.#followers.map((follower) => follower.report?.())) as Partial<AllocReport>;
  }

  /** Also for a task without services, because an in-place update can add the first. */
  forTask(task: TaskHookContext): TaskHook {
    return {
      started: async () => {
        try {
          if (this.#read(task).length === 0) return;
        } catch (error) {
          this.#note(error, task);
          return;
        }
        await this.#notify();
      },
      stopping: async () => {
        const services = this.#offered.get(task.name) ?? [];
        this.#offered.delete(task.name);
        if (services.length > 0) await this.#notify();
      },
    };
  }

  /** Reads the services of a task, or of the group, from the current job. If that throws, the earlier ones stay. */
  #read(task?: TaskHookContext): readonly OfferedService[] {
    const owner = task?.name ?? GROUP;
    this.#offered.set(owner, this.#offered.get(owner) ?? []);
    this.#outdated.add(owner);
    const services = task === undefined ? servicesOfGroup(this.#allocation) : servicesOfTask(this.#allocation, task);
    this.#offered.set(owner, services);
    this.#outdated.delete(owner);
    return services;
  }

  /** @param task - default: all */
  #note(error: unknown, task?: TaskHookContext): void {
    const event = TASK_EVENTS.hookFailed(SERVICES, errorMessage(error));
    for (const each of task === undefined ? this.#allocation.tasks() : [task]) each.note(event);
  }

  async #notify({ isStopping = false } = {}): Promise<void> {
    const services = [...this.#offered.values()].flat();
    this.#isRefused = false;
    try {
      await Promise.all(this.#followers.map((follower) => follower.offer(services, { isStopping })));
    } catch (error) {
      this.#isRefused = true;
      throw error;
    }
  }
}

/** Name of this step in the events of tasks. */
const SERVICES = 'services';
