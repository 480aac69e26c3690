import type { TaskHookContext } from '@steppe/client';
import type { Job } from '@steppe/domain';
import type { TaskCall } from '@steppe/extension';
import { describeFailure } from '@steppe/extension/internal';
import type { Clock } from '@steppe/runtime';
import { raceDeadline } from '@steppe/runtime/internal';

const TIMEOUT_MS = 10_000;
const MAX_RESULT_LENGTH = 1_024 * 1_024;
const MIN_TTL_MS = 1_000;
/** Timers overflow at about 25 days. */
const MAX_TTL_MS = 14 * 24 * 3_600_000;

/** A failure that a retry cannot fix. */
export class InvalidCall extends Error {}

/** Calls secret providers and template functions on behalf of one task. */
export class TaskCaller {
  readonly #identity: Omit<TaskCall, 'signal' | 'token'>;
  readonly #task: Pick<TaskHookContext, 'token'>;
  readonly #clock: Clock;

  constructor(
    { job, group, allocationId }: { readonly job: Job } & Pick<TaskCall, 'group' | 'allocationId'>,
    { task, clock }: { readonly task: Pick<TaskHookContext, 'name' | 'token'>; readonly clock: Clock },
  ) {
    const { namespace, id: jobId, parentId: parentJobId } = job;
    this.#identity = { namespace, jobId, parentJobId, group, task: task.name, allocationId };
    this.#task = task;
    this.#clock = clock;
  }

  /**
   * Rejects with an error that can be shown in an event.
   * @param options - `label` names the callee in errors, and `secrets` are redacted from them
   */
  async call<T>(
    callee: (call: TaskCall) => Promise<T>,
    {
      label,
      secrets,
      signal,
    }: { readonly label: string; readonly secrets: readonly string[]; readonly signal: AbortSignal },
  ): Promise<T> {
    const token = this.#task.token();
    try {
      const limits = { clock: this.#clock, timeoutMs: TIMEOUT_MS, signals: [signal] };
      return await raceDeadline(limits, (limited) => callee({ ...this.#identity, token, signal: limited }));
    } catch (error) {
      signal.throwIfAborted();
      // oxlint-disable-next-line preserve-caught-error -- the cause may quote secrets
      throw new Error(`${label}: ${describeFailure(error, [token ?? '', ...secrets])}`);
    }
  }
}

/** @throws an `Error` if the result is too large, or JSON cannot represent it */
export function encodeResult(result: unknown): string {
  const json = JSON.stringify(result) as string | undefined;
  if (json === undefined) throw new Error('the result is not a JSON value');
  if (json.length > MAX_RESULT_LENGTH) throw new Error('the result is larger than 1 MiB');
  return json;
}

/** @throws an `Error` unless the TTL is `undefined` or a number */
export function boundedTtl(ttlMs: unknown): number | undefined {
  if (ttlMs === undefined || ttlMs === Number.POSITIVE_INFINITY) return undefined;
  if (typeof ttlMs !== 'number' || Number.isNaN(ttlMs)) throw new Error('ttlMs is not a number');
  return Math.min(Math.max(ttlMs, MIN_TTL_MS), MAX_TTL_MS);
}

/** All strings in a JSON value, without the keys. */
export function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}
