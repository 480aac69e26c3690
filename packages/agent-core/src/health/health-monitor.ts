import { whenReady } from '@steppe/http/internal';
import { collectByKey, sleep, type Clock } from '@steppe/runtime';
import { abortable, AbortScope, peerTimers } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { HEALTHY, type HealthCheck, type HealthCheckOptions, type HealthResult } from './health-check.js';

/** Health of the requested roles; other roles are absent. */
export interface HealthReport {
  readonly client?: HealthResult;
  readonly server?: HealthResult;
}

export interface HealthQuery {
  /** Roles to report even when disabled; `undefined` reports the enabled ones. */
  readonly roles: readonly Role[] | undefined;
  readonly stale: boolean;
}

type Role = 'client' | 'server';

/**
 * Time limit for every report, milliseconds. Differs from Nomad, which waits up to five seconds for a leader: probes
 * time out earlier, and an agent that cannot respond in time is not healthy.
 */
export const HEALTH_DEADLINE_MS = 250;

/** Runs the contributed health checks. */
export class HealthMonitor {
  readonly #roles: { readonly server: boolean; readonly client: boolean };
  readonly #clock: Clock;
  readonly #checks: Readonly<Record<Role, readonly HealthCheck[]>>;

  constructor(
    roles: { readonly server: boolean; readonly client: boolean },
    { checks, clock }: { readonly checks: readonly HealthCheck[]; readonly clock: Clock },
  ) {
    this.#roles = roles;
    this.#clock = clock;
    const all = [...collectByKey('HealthCheck', checks, (check) => check.name).values()];
    const ofRole = (role: Role): readonly HealthCheck[] => all.filter((check) => check.role === role);
    this.#checks = { client: ofRole('client'), server: ofRole('server') };
  }

  /** Returns synchronously if every check does, which is the usual case. */
  report({ roles, stale }: HealthQuery): Pending<HealthReport> {
    const deadline = new Deadline(this.#clock);
    const options = { stale, signal: () => deadline.signal };
    const client = (roles?.includes('client') ?? this.#roles.client) ? this.#roleHealth('client', options) : undefined;
    const server = (roles?.includes('server') ?? this.#roles.server) ? this.#roleHealth('server', options) : undefined;
    if (!(client instanceof Promise || server instanceof Promise)) return reportOf(client, server);
    const settle = async (): Promise<HealthReport> => reportOf(await client, await server);
    return settle().finally(() => deadline.cancel());
  }

  #roleHealth(role: Role, options: HealthCheckOptions): Pending<HealthResult> {
    if (!this.#roles[role]) return { ok: false, message: `${role} not enabled` };
    let health: Pending<HealthResult> = HEALTHY;
    for (const check of this.#checks[role]) {
      const result = runCheck(check, options, this.#clock);
      if (result !== HEALTHY) health = worseOf(health, result);
    }
    return health;
  }
}

type Pending<T> = T | Promise<T>;

function reportOf(client: HealthResult | undefined, server: HealthResult | undefined): HealthReport {
  if (client === undefined) return server === undefined ? {} : { server };
  return server === undefined ? { client } : { client, server };
}

/** The first failure, or else the first warning. */
const worseOf = (earlier: Pending<HealthResult>, later: Pending<HealthResult>): Pending<HealthResult> =>
  whenReady(earlier, (first) => whenReady(later, (second) => (severity(second) > severity(first) ? second : first)));

const severity = ({ ok, message }: HealthResult): number => (ok ? Number(message !== HEALTHY.message) : 2);

/** The time limit of one report; the timer starts only if a check needs it. */
class Deadline {
  readonly #clock: Clock;
  #scope: AbortScope | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get signal(): AbortSignal {
    this.#scope ??= new AbortScope({ clock: peerTimers(this.#clock), timeoutMs: HEALTH_DEADLINE_MS });
    return this.#scope.signal;
  }

  cancel(): void {
    this.#scope?.release();
  }
}

function runCheck(check: HealthCheck, options: HealthCheckOptions, clock: Clock): Pending<HealthResult> {
  try {
    const result = check.check(options);
    return 'then' in result ? awaitHealthResult(check, Promise.resolve(result), options.signal(), clock) : result;
  } catch (error) {
    return unhealthy(error);
  }
}

function awaitHealthResult(
  check: HealthCheck,
  result: Promise<HealthResult>,
  signal: AbortSignal,
  clock: Clock,
): Promise<HealthResult> {
  const timedOut = (): HealthResult => ({
    ok: false,
    message: `${check.name}: timed out after ${HEALTH_DEADLINE_MS} ms`,
  });
  // The check gets one turn of the event loop after the abort, so that it can answer with what it already knows.
  const lastWord = (): Promise<HealthResult> => Promise.race([result.catch(timedOut), sleep(clock, 0).then(timedOut)]);
  return abortable(result.catch(unhealthy), signal).catch(lastWord);
}

const unhealthy = (error: unknown): HealthResult => ({ ok: false, message: errorMessage(error) });
