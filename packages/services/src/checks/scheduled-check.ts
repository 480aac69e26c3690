import type { AllocHookContext } from '@steppe/client';
import type { CheckResult } from '@steppe/domain';
import type { ServiceCheck } from '@steppe/domain/internal';
import { isAppService, restartsUnhealthy } from '@steppe/domain/apps/internal';
import type { Clock, Timer } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { OfferedService } from '../registration/offered-service.js';
import type { CheckHealth } from './check-health.js';
import { checkId } from './check-id.js';
import type { CheckLimiter } from './check-limiter.js';
import { failed, type CheckOutcome, type CheckTarget } from './check-outcome.js';
import { checkAddress, namedTask, scriptTask, type PlacedCheck } from './check-target.js';
import { CheckStates, type CheckState } from './check-state.js';
import { runGrpcCheck } from './grpc-check.js';
import { runHttpCheck } from './http-check.js';
import { PatientProbes, type Slowness } from './patient-probes.js';
import { runScriptCheck } from './script-check.js';
import { runTcpCheck } from './tcp-check.js';

interface ScheduledCheckDeps {
  readonly allocation: AllocHookContext;
  readonly clock: Clock;
  readonly limiter: CheckLimiter;
  readonly health: CheckHealth;
  /** Called after each run. */
  readonly onResult: () => void;
}

/** Retry delay for a script whose task is not running, milliseconds. */
const TASK_PAUSE_MS = 1_000;
/** An app answers this path with 404, usually without querying its database. */
const UNKNOWN_PATH = '/.well-known/steppe-probe';

/**
 * Runs one check periodically, one interval after each result. Scripts begin when their task has started, others after
 * half an interval.
 */
export class ScheduledCheck {
  readonly id: string;
  readonly serviceId: string;
  readonly check: ServiceCheck;
  /** The task whose service this is; `undefined` for a service of the group. */
  readonly task: string | undefined;
  readonly servedBy: string | undefined;
  readonly #source: ServiceCheck;
  readonly #offered: OfferedService;
  readonly #deps: ScheduledCheckDeps;
  readonly #states: CheckStates;
  /** Only the network checks of apps keep probes open beyond their timeout. */
  readonly #probes: PatientProbes | undefined;
  readonly #end = new AbortController();
  #result: CheckResult;
  #hasResult = false;
  #timer: Timer | undefined;

  constructor({ offered, check, source }: Omit<PlacedCheck, 'key'>, deps: ScheduledCheckDeps) {
    const { allocation } = deps;
    const current = allocation.current();
    this.id = checkId(source, { allocId: allocation.id, group: current.group.name });
    this.serviceId = offered.id;
    this.task = offered.task;
    this.check = check;
    this.servedBy = namedTask(offered, check);
    this.#source = source;
    this.#offered = offered;
    this.#deps = deps;
    this.#states = new CheckStates(check);
    // Open probes bypass the concurrency limiter, so they are used only if the allocation has a single check, as an app
    // does.
    const isOnlyCheck =
      offered.task === undefined && current.group.services.reduce((sum, { checks }) => sum + checks.length, 0) === 1;
    const isPatient =
      isOnlyCheck && check.type !== 'script' && (isAppService(current.job) || restartsUnhealthy(current.group));
    this.#probes = isPatient ? new PatientProbes(deps.clock) : undefined;
    this.#result = {
      id: this.id,
      check: check.name,
      group: current.allocation.name,
      service: offered.service.name,
      task: check.taskName || (offered.task ?? ''),
      mode: check.onUpdate === 'ignore' ? 'readiness' : 'healthiness',
      status: statusOf(this.#states.state),
      statusCode: 0,
      output: 'nomad: waiting to run',
      timestamp: this.#seconds(),
    };
  }

  get result(): CheckResult {
    return this.#result;
  }

  get state(): CheckState {
    return this.#states.state;
  }

  get hasResult(): boolean {
    return this.#hasResult;
  }

  get slowness(): Slowness {
    return this.#probes?.slowness ?? 'none';
  }

  get isSlow(): boolean {
    return this.slowness !== 'none' && this.health !== 'critical';
  }

  /** The state for service discovery, in which a pass from before a restart of the task does not count. */
  get health(): CheckState {
    return this.#deps.health.effectiveState(this);
  }

  start(): void {
    this.#arm(this.check.type === 'script' ? 0 : this.check.intervalMs / 2);
  }

  stop(): void {
    this.#end.abort(new Error('the check has ended'));
    this.#timer?.cancel();
  }

  #arm(ms: number): void {
    this.#timer = this.#deps.clock.setTimer(ms, () => void this.#run());
  }

  async #run(): Promise<void> {
    const { allocation, limiter, health, onResult } = this.#deps;
    const run = health.currentRun(this);
    const { signal } = this.#end;
    const outcome = await limiter
      .run({ allocation, check: this.check, signal }, () => this.#probeWithTimeout(run))
      .catch((error: unknown) => failed(errorMessage(error)));
    if (this.#end.signal.aborted) return;
    if (outcome !== undefined) {
      const status = statusOf(this.#states.next(outcome));
      const { output, statusCode } = outcome;
      this.#result = { ...this.#result, status, statusCode, output, timestamp: this.#seconds() };
      this.#hasResult = true;
      if (this.slowness === 'none') health.record(this, outcome.status === 'failure' ? undefined : run);
      onResult();
    }
    this.#arm(outcome === undefined ? Math.min(TASK_PAUSE_MS, this.check.intervalMs) : this.check.intervalMs);
  }

  #probeWithTimeout(run: string | undefined): Promise<CheckOutcome | undefined> {
    const { clock, health, onResult } = this.#deps;
    const [{ timeoutMs }, { signal }] = [this.check, this.#end];
    if (this.#probes === undefined)
      return withDeadline({ clock, timeoutMs, signals: [signal] }, (inner) => this.#ask(inner));
    const onLate = ({ status, statusCode, output }: CheckOutcome): void => {
      if (status !== 'failure') health.keepPass(this, run);
      else {
        health.forget(this);
        this.#result = { ...this.#result, statusCode, output };
      }
      onResult();
    };
    return this.#probes.run({
      timeoutMs,
      signal,
      ask: (inner) => this.#connect(inner),
      probeLiveness: (inner) => this.#connect(inner, UNKNOWN_PATH),
      onLate,
    });
  }

  /** @returns `undefined` if the check cannot run now */
  async #ask(signal: AbortSignal): Promise<CheckOutcome | undefined> {
    if (this.check.type !== 'script') return this.#connect(signal);
    const task = scriptTask(this.#offered, this.check, this.#deps.allocation);
    return task === undefined ? undefined : runScriptCheck(this.#source, task, { signal });
  }

  async #connect(signal: AbortSignal, path = this.check.path): Promise<CheckOutcome> {
    let target: CheckTarget;
    try {
      target = { ...checkAddress(this.#offered, this.check, this.#deps.allocation.current().node), signal };
    } catch (error) {
      return failed(errorMessage(error));
    }
    if (this.check.type === 'tcp') return runTcpCheck(target);
    return this.check.type === 'grpc'
      ? runGrpcCheck(this.check, target)
      : runHttpCheck({ ...this.check, path }, target);
  }

  #seconds(): number {
    return Math.floor(this.#deps.clock.now() / 1_000);
  }
}

function statusOf(state: CheckState): string {
  if (state === 'pending') return 'pending';
  return state === 'passing' ? 'success' : 'failure';
}
