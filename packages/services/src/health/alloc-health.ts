import type { AllocationHook, AllocHookContext, AttachedHook, ServicesHealth, TaskHookContext } from '@steppe/client';
import { HOOK_ORDER, TASK_EVENTS } from '@steppe/client/internal';
import type { AllocReport, TaskState } from '@steppe/domain';
import { isAppService } from '@steppe/domain/apps/internal';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import type { Clock, Timer } from '@steppe/runtime';
import { formatDurationMs } from '@steppe/values/internal';
import * as v from 'valibot';
import { isAcceptable, withCheck } from '../checks/failing-check.js';
import type { WatchedCheck } from '../checks/watched-check.js';

export interface AllocHealthDeps {
  readonly clock: Clock;
  /** The checks of an allocation, whoever runs them. */
  readonly checks: { of(allocId: string): readonly WatchedCheck[] };
  /** Names of services whose checks are still missing there; default: none. */
  readonly unregistered?: (allocId: string) => readonly string[];
}

/** How often tasks and checks are evaluated, milliseconds. */
const EVALUATE_INTERVAL_MS = 500;

interface HealthRules {
  readonly minHealthyTimeMs: number;
  readonly healthyDeadlineMs: number;
  /** Whether checks count, besides the states of the tasks. */
  readonly withChecks: boolean;
}

const VERDICT = v.object({ isHealthy: v.boolean(), atMs: v.number(), deploymentId: v.exactOptional(v.string()) });
type Verdict = v.InferOutput<typeof VERDICT>;

/** Decides once for each allocation of a service or system job whether it has become healthy. */
export class AllocHealth implements AllocationHook {
  readonly name = 'alloc_health';
  readonly onlyDeclaredTokens: boolean = true;
  readonly remembersFiles?: boolean = false;
  readonly order = HOOK_ORDER.health;
  readonly #deps: AllocHealthDeps;

  constructor(deps: AllocHealthDeps) {
    this.#deps = deps;
  }

  attach(allocation: AllocHookContext): AttachedHook | undefined {
    const { job } = allocation.current();
    return job.type === 'service' || job.type === 'system' ? new WatchedHealth(allocation, this.#deps) : undefined;
  }
}

/** The health rules of a group; `undefined` if its health is set externally. */
function rulesOf(allocation: AllocHookContext): HealthRules | undefined {
  const { allocation: current, job, group } = allocation.current();
  const strategy = current.deploymentId === '' ? group.migrate : group.update;
  const { healthCheck = 'checks', minHealthyTimeMs = 10_000, healthyDeadlineMs = 300_000 } = strategy ?? {};
  if (healthCheck === 'manual') return undefined;
  // An app may take as long to start in a drain as in a deployment.
  const appDeadlineMs = isAppService(job) ? (group.update?.healthyDeadlineMs ?? 0) : 0;
  return {
    minHealthyTimeMs,
    healthyDeadlineMs: Math.max(healthyDeadlineMs, appDeadlineMs),
    withChecks: healthCheck !== 'task_states',
  };
}

class WatchedHealth implements AttachedHook {
  readonly #allocation: AllocHookContext;
  readonly #clock: Clock;
  readonly #checks: AllocHealthDeps['checks'];
  readonly #unregistered: AllocHealthDeps['unregistered'];
  #verdict: Verdict | undefined;
  #deploymentId: string;
  #rules: HealthRules | undefined;
  #timer: Timer | undefined;
  #deadlineMs = 0;
  /** Since when everything has been healthy, monotonic milliseconds; `undefined` while it is not. */
  #healthySinceMs: number | undefined;
  #starts = '';

  constructor(allocation: AllocHookContext, { checks, clock, unregistered }: AllocHealthDeps) {
    this.#allocation = allocation;
    this.#clock = clock;
    this.#checks = checks;
    this.#unregistered = unregistered;
    this.#deploymentId = allocation.current().allocation.deploymentId;
    const verdict = tryDecodeValue(VERDICT, allocation.recall());
    // The allocation may have joined another deployment while the agent was stopped.
    const isCurrent = verdict?.deploymentId === undefined || verdict.deploymentId === this.#deploymentId;
    this.#verdict = isCurrent ? verdict : undefined;
  }

  async prepare(): Promise<void> {
    // Restarts of the allocation must not postpone the deadline.
    if (this.#verdict === undefined && this.#timer === undefined) this.#begin();
  }

  updated(): void {
    const { deploymentId, desiredStatus } = this.#allocation.current().allocation;
    if (desiredStatus !== 'run') return;
    // A new deployment needs a new verdict.
    if (deploymentId !== this.#deploymentId) this.#verdict = undefined;
    this.#deploymentId = deploymentId;
    if (this.#verdict === undefined) this.#begin();
  }

  async ended(): Promise<void> {
    const isDeployed = this.#allocation.current().allocation.deploymentId !== '';
    // An allocation that ends too early was never healthy. Drains wait for that verdict too.
    if (this.#verdict === undefined && (isDeployed || this.#rules !== undefined)) await this.#decide(false);
    this.release();
  }

  release(): void {
    this.#timer?.cancel();
  }

  report(): Partial<AllocReport> {
    return this.#verdict === undefined ? {} : { health: this.#verdict };
  }

  servicesHealth(): ServicesHealth {
    if (this.#failingChecks().some(({ state }) => state !== 'pending')) return 'failing';
    return this.#unhealthyServices().length === 0 ? 'passing' : 'unknown';
  }

  #begin(): void {
    this.#rules = rulesOf(this.#allocation);
    this.#timer?.cancel();
    if (this.#rules === undefined) return;
    this.#healthySinceMs = undefined;
    this.#deadlineMs = this.#clock.monotonic() + this.#rules.healthyDeadlineMs;
    this.#arm();
  }

  #arm(): void {
    this.#timer = this.#clock.setTimer(EVALUATE_INTERVAL_MS, () => void this.#evaluate());
  }

  async #evaluate(): Promise<void> {
    const rules = this.#rules;
    if (rules === undefined) return;
    const tasks = this.#allocation.tasks().filter((task) => isWatched(task));
    const faults = tasks.flatMap((task) => {
      const fault = faultOf(task);
      return fault === undefined ? [] : [{ task, fault }];
    });
    if (faults.length > 0) return this.#decide(false, faults);
    const nowMs = this.#clock.monotonic();
    const starts = tasks.map((task) => task.state().startedAtMs).join();
    const isRunning = tasks.every((task) => task.state().startedAtMs > 0 && task.state().state !== 'pending');
    const bad = rules.withChecks ? this.#unhealthyServices() : [];
    const isGood = isRunning && bad.length === 0;
    // A restart resets the minimum healthy time.
    if (!isGood || starts !== this.#starts) this.#healthySinceMs = undefined;
    this.#starts = starts;
    if (isGood) this.#healthySinceMs ??= nowMs;
    if (this.#healthySinceMs !== undefined && nowMs >= this.#healthySinceMs + rules.minHealthyTimeMs)
      return this.#decide(true);
    if (nowMs >= this.#deadlineMs) {
      const check = isRunning && rules.withChecks ? this.#failingChecks()[0] : undefined;
      return this.#decide(false, lateTasks(tasks, bad, rules), check);
    }
    this.#arm();
    return undefined;
  }

  #failingChecks(): readonly WatchedCheck[] {
    return this.#checks.of(this.#allocation.id).filter((check) => !isAcceptable(check));
  }

  #unhealthyServices(): readonly string[] {
    const { id } = this.#allocation;
    const failing = this.#failingChecks();
    return [...new Set([...failing.map(({ result }) => result.service), ...(this.#unregistered?.(id) ?? [])])];
  }

  /**
   * @param faults - tasks that get an event with the reason
   * @param check - the check that these events name
   */
  async #decide(isHealthy: boolean, faults: readonly Fault[] = [], check?: WatchedCheck): Promise<void> {
    this.#timer?.cancel();
    const { allocation } = this.#allocation.current();
    if (allocation.deploymentId !== '' && allocation.desiredStatus === 'run') {
      for (const { task, fault } of faults) {
        const event = TASK_EVENTS.unhealthy(fault);
        task.note(check === undefined ? event : withCheck(event, check, allocation.jobVersion));
      }
    }
    this.#verdict = { isHealthy, atMs: this.#clock.now(), deploymentId: this.#deploymentId };
    await this.#allocation.remember(this.#verdict);
  }
}

interface Fault {
  readonly task: TaskHookContext;
  readonly fault: string;
}

/** `poststop` tasks never count, and `poststart` tasks that have done their work no longer do. */
function isWatched(task: TaskHookContext): boolean {
  const { lifecycle } = task.task();
  if (lifecycle?.hook === 'poststop') return false;
  return !(lifecycle?.hook === 'poststart' && hasSucceeded(task.state()));
}

const hasSucceeded = ({ state, failed }: TaskState): boolean => state === 'dead' && !failed;

/** Why a task makes its allocation unhealthy at once; `undefined` if it does not. */
function faultOf(task: TaskHookContext): string | undefined {
  const { state, failed } = task.state();
  if (failed) return 'Unhealthy because of failed task';
  if (state !== 'dead') return undefined;
  const { lifecycle } = task.task();
  const mayEnd = lifecycle?.hook === 'prestart' && !lifecycle.sidecar;
  return mayEnd ? undefined : 'Unhealthy because of dead task';
}

/** The reasons why an allocation was not healthy in time. @param bad - names of unhealthy services */
function lateTasks(
  tasks: readonly TaskHookContext[],
  bad: readonly string[],
  { healthyDeadlineMs, minHealthyTimeMs }: HealthRules,
): readonly Fault[] {
  const deadline = formatDurationMs(healthyDeadlineMs);
  const pending = tasks.filter((task) => task.state().state === 'pending');
  if (pending.length > 0) {
    return pending.map((task) => ({ task, fault: `Task not running by healthy_deadline of ${deadline}` }));
  }
  const fault =
    bad.length > 0
      ? `Services not healthy by deadline: ${bad.join(', ')}`
      : `Task not running for min_healthy_time of ${formatDurationMs(minHealthyTimeMs)} by healthy_deadline of ${deadline}`;
  return tasks.map((task) => ({ task, fault }));
}
