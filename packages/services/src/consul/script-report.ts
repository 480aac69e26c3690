import type { ConsulClient } from '#consul-client';
import type { AllocHookContext, TaskHookContext } from '@steppe/client';
import type { ServiceCheck } from '@steppe/domain/internal';
import { sleep, type Clock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import type { CheckLimiter } from '../checks/check-limiter.js';
import type { CheckOutcome } from '../checks/check-outcome.js';
import { scriptTask, type PlacedCheck } from '../checks/check-target.js';
import { runScriptCheck } from '../checks/script-check.js';
import type { OfferedService } from '../registration/offered-service.js';

interface ScriptReportDeps {
  readonly allocation: AllocHookContext;
  readonly client: Pick<ConsulClient, 'write'>;
  readonly limiter: CheckLimiter;
  readonly clock: Clock;
}

/** Retry delay for a failed report, and poll interval for a task that is not running, milliseconds. */
const RETRY_MS = 1_000;
const STATUSES = { success: 'passing', warning: 'warning', failure: 'critical' } as const;

/** Runs the script of a check as soon as its task runs, and then once per interval, and reports each result to Consul. */
export class ScriptReport {
  readonly #id: string;
  readonly #check: ServiceCheck;
  readonly #offered: OfferedService;
  readonly #deps: ScriptReportDeps;
  readonly #end = new AbortController();

  /** @param id - the ID of the check in Consul */
  constructor(id: string, { source, offered }: Pick<PlacedCheck, 'source' | 'offered'>, deps: ScriptReportDeps) {
    this.#id = id;
    this.#check = source;
    this.#offered = offered;
    this.#deps = deps;
  }

  start(): void {
    void this.#run().catch(() => undefined);
  }

  stop(): void {
    this.#end.abort(new Error('the check has ended'));
  }

  /** Rejects when the check has ended. */
  async #run(): Promise<never> {
    const { allocation, clock, limiter } = this.#deps;
    const { signal } = this.#end;
    for (;;) {
      const task = scriptTask(this.#offered, this.#check, allocation);
      if (task !== undefined) {
        const outcome = await limiter.run({ allocation, check: this.#check, signal }, () => this.#runWithTimeout(task));
        signal.throwIfAborted();
        await this.#report(outcome);
      }
      await sleep(clock, task === undefined ? RETRY_MS : this.#check.intervalMs, { signal });
    }
  }

  #runWithTimeout(task: TaskHookContext): Promise<CheckOutcome> {
    const deadline = { clock: this.#deps.clock, timeoutMs: this.#check.timeoutMs, signals: [this.#end.signal] };
    return withDeadline(deadline, (signal) => runScriptCheck(this.#check, task, { signal }));
  }

  /** Retries the report until Consul has accepted it, or the script is due again. */
  async #report({ output, status }: CheckOutcome): Promise<void> {
    const { client, clock } = this.#deps;
    const dueMs = clock.monotonic() + this.#check.intervalMs;
    const body = { Status: STATUSES[status], Output: output };
    while (clock.monotonic() < dueMs) {
      try {
        await client.write(`/v1/agent/check/update/${this.#id}`, body);
        return;
      } catch {
        // The service may not be registered yet.
        await sleep(clock, RETRY_MS, { signal: this.#end.signal });
      }
    }
  }
}
