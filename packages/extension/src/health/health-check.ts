import type { Contribution } from '@steppe/runtime';
import { token } from '@steppe/runtime/di';

export interface HealthResult {
  readonly ok: boolean;
  /** `ok`, or a short description of the problem; with `ok: true`, a warning. */
  readonly message: string;
  /** Names the problem for programs, such as `NO_QUORUM`, because messages may change. */
  readonly code?: string | undefined;
}

/**
 * Contribution point: a condition that a role must meet to be healthy. Each request runs all checks of the enabled
 * roles at once. The first failing check by order provides the role's message, or else the first warning. A check fails
 * if it throws, or does not settle before the signal aborts.
 */
export interface HealthCheck extends Contribution {
  /** Unique; identifies the check in messages. */
  readonly name: string;
  readonly role: 'server' | 'client';
  check(options: HealthCheckOptions): HealthResult | Promise<HealthResult>;
}
export const HealthCheck = token<HealthCheck>('@steppe/agent/HealthCheck');

export interface HealthCheckOptions {
  /** The caller accepts a result based on this agent's local, possibly stale, state. */
  readonly stale: boolean;
  /** Aborts when the time limit is exceeded. */
  readonly signal: () => AbortSignal;
}

export const HEALTHY: HealthResult = Object.freeze({ ok: true, message: 'ok' });
