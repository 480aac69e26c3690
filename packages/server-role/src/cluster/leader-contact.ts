import { HEALTHY, type HealthCheckOptions, type HealthResult } from '@steppe/agent-core';
import type { Clock } from '@steppe/runtime';
import { peerTimers, raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';

interface LeaderContactDeps {
  readonly ping: (address: string, options: { readonly timeoutMs: number }) => Promise<unknown>;
  readonly clock: Clock;
}

/** Health needs no token, so its callers share one ping for this long. */
const REUSE_MS = 1_000;
const PING_MS = 3_000;
/** Less than the time limit of a health report. */
const WAIT_MS = 100;
/** While a ping is under way, a sign of life counts for this long. The leader calls every two seconds. */
const RECENT_MS = 6_000;

/** Whether a follower reaches its leader. It pings only when it is asked. */
export class LeaderContact {
  readonly #deps: LeaderContactDeps;
  #target:
    | { readonly address: string; ping?: Promise<void> | undefined; endedMs: number; failure?: string | undefined }
    | undefined;
  #heardMs = Number.NEGATIVE_INFINITY;

  constructor(deps: LeaderContactDeps) {
    this.#deps = deps;
  }

  /** Called when the leader has shown that it runs. */
  didHear(): void {
    this.#heardMs = this.#deps.clock.monotonic();
  }

  check(address: string, { signal }: Pick<HealthCheckOptions, 'signal'>): HealthResult | Promise<HealthResult> {
    const { clock, ping } = this.#deps;
    if (this.#target?.address !== address) this.#target = { address, endedMs: Number.NEGATIVE_INFINITY };
    const target = this.#target;
    const judge = (): HealthResult => {
      const failure =
        target.failure ?? (clock.monotonic() - this.#heardMs < RECENT_MS ? undefined : 'it has not answered');
      if (failure === undefined) return HEALTHY;
      return {
        ok: false,
        code: 'LEADER_UNREACHABLE',
        message: `this server does not reach its leader at ${address}: ${failure}`,
      };
    };
    if (clock.monotonic() - target.endedMs < REUSE_MS) return judge();
    const end = (failure?: string): void => {
      if (failure === undefined) this.didHear();
      Object.assign(target, { failure, ping: undefined, endedMs: clock.monotonic() });
    };
    const pending = (target.ping ??= ping(address, { timeoutMs: PING_MS }).then(
      () => end(),
      (error: unknown) => end(errorMessage(error)),
    ));
    // A busy event loop extends this wait, which can then outlast the report's time limit.
    const deadline = { clock: peerTimers(clock), timeoutMs: WAIT_MS, signals: [signal()] };
    return raceDeadline(deadline, () => pending).then(judge, judge);
  }
}
