import { goQuote } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import type { DisconnectStrategy, MigrateStrategy, RestartPolicy, UpdateStrategy } from '../policies.js';
import type { ScalingPolicy } from '../scaling.js';
import { partProblems } from './problem-text.js';
import { CHOICES } from '../choices.js';

const MIN_INTERVAL_MS = 5_000;
const RECONCILE_OPTIONS: ReadonlySet<string> = new Set(['', ...CHOICES.reconcile]);

/** Problems with a restart policy. */
export function restartProblems({ mode, attempts, intervalMs, delayMs }: RestartPolicy): readonly string[] {
  const problems: string[] = [];
  if (!CHOICES.restartMode.includes(mode)) problems.push(`Unsupported restart mode: ${goQuote(mode)}`);
  if (attempts === 0 && mode !== 'fail') problems.push(`Restart policy ${goQuote(mode)} with 0 attempts is ambiguous`);
  if (intervalMs < MIN_INTERVAL_MS)
    problems.push(`Interval can not be less than 5s (got ${formatDurationMs(intervalMs)})`);
  if (attempts * delayMs > intervalMs) {
    problems.push(
      `Nomad can't restart the TaskGroup ${attempts} times in an interval of ${formatDurationMs(intervalMs)} with a delay of ${formatDurationMs(delayMs)}`,
    );
  }
  return problems;
}

/** Problems with an update strategy. */
export function updateProblems(update: UpdateStrategy): readonly string[] {
  const { healthCheck, maxParallel, canary, autoPromote, staggerMs } = update;
  const { minHealthyTimeMs, healthyDeadlineMs, progressDeadlineMs } = update;
  const problems: string[] = [];
  if (!CHOICES.updateHealth.includes(healthCheck)) {
    problems.push(`Invalid health check given: ${goQuote(healthCheck)}`);
  }
  if (maxParallel < 0) problems.push(`Max parallel can not be less than zero: ${maxParallel} < 0`);
  if (canary < 0) problems.push(`Canary count can not be less than zero: ${canary} < 0`);
  if (canary === 0 && autoPromote) problems.push('Auto Promote requires a Canary count greater than zero');
  if (minHealthyTimeMs < 0) {
    problems.push(`Minimum healthy time may not be less than zero: ${formatDurationMs(minHealthyTimeMs)}`);
  }
  if (healthyDeadlineMs <= 0) {
    problems.push(`Healthy deadline must be greater than zero: ${formatDurationMs(healthyDeadlineMs)}`);
  }
  if (progressDeadlineMs < 0) {
    problems.push(`Progress deadline must be zero or greater: ${formatDurationMs(progressDeadlineMs)}`);
  }
  if (minHealthyTimeMs >= healthyDeadlineMs) {
    problems.push(
      `Minimum healthy time must be less than healthy deadline: ${formatDurationMs(minHealthyTimeMs)} > ${formatDurationMs(healthyDeadlineMs)}`,
    );
  }
  if (progressDeadlineMs !== 0 && healthyDeadlineMs >= progressDeadlineMs) {
    problems.push(
      `Healthy deadline must be less than progress deadline: ${formatDurationMs(healthyDeadlineMs)} > ${formatDurationMs(progressDeadlineMs)}`,
    );
  }
  if (staggerMs <= 0) problems.push(`Stagger must be greater than zero: ${formatDurationMs(staggerMs)}`);
  return problems;
}

/** Problems with how allocations migrate from a draining node. */
export function migrateProblems(migrate: MigrateStrategy): readonly string[] {
  const { maxParallel, healthCheck, minHealthyTimeMs, healthyDeadlineMs } = migrate;
  const problems: string[] = [];
  if (maxParallel < 0) problems.push(`MaxParallel must be >= 0 but found ${maxParallel}`);
  if (healthCheck === '') problems.push('Missing HealthCheck');
  else if (!CHOICES.migrateHealth.includes(healthCheck)) {
    problems.push(`Invalid HealthCheck: ${goQuote(healthCheck)}`);
  }
  if (minHealthyTimeMs < 0) problems.push(`MinHealthyTime is ${formatDurationMs(minHealthyTimeMs)} and must be >= 0`);
  if (healthyDeadlineMs < 0)
    problems.push(`HealthyDeadline is ${formatDurationMs(healthyDeadlineMs)} and must be >= 0`);
  if (minHealthyTimeMs > healthyDeadlineMs) problems.push('MinHealthyTime must be less than HealthyDeadline');
  return problems;
}

/** Problems with how allocations on disconnected nodes are handled. */
export function disconnectProblems(disconnect: DisconnectStrategy, type: string): readonly string[] {
  const { lostAfterMs, stopOnClientAfterMs, reconcile } = disconnect;
  const problems: string[] = [];
  if (lostAfterMs < 0) problems.push('lost_after cannot be a negative duration');
  if (stopOnClientAfterMs < 0) problems.push('stop_after cannot be a negative duration');
  if (lostAfterMs > 0 && stopOnClientAfterMs > 0) {
    problems.push('Disconnect cannot be configured with both lost_after and stop_after');
  }
  if (stopOnClientAfterMs > 0 && type !== 'service' && type !== 'batch') {
    problems.push('stop_after can only be used with service or batch job types');
  }
  if (!RECONCILE_OPTIONS.has(reconcile)) problems.push(`reconcile option is invalid: ${reconcile}`);
  return problems;
}

/** Problems with the limits that an autoscaler has for a group's count. */
export function scalingProblems({ type, min, max }: ScalingPolicy, count: number): readonly string[] {
  const problems: string[] = [];
  if (type !== '' && type !== 'horizontal') problems.push(`scaling policy type ${goQuote(type)} is not valid`);
  if (max === undefined || max < 0) problems.push('maximum count must be specified and non-negative');
  if (min === undefined || min < 0) problems.push('minimum count must be specified and non-negative');
  const [least, most] = [min ?? 0, max ?? 0];
  if (most < least) problems.push('maximum count must not be less than minimum count');
  if (count > most) problems.push('task group count must not be greater than maximum count in scaling policy');
  if (count < least) problems.push('task group count must not be less than minimum count in scaling policy');
  return partProblems(
    'Task group scaling policy validation failed: ',
    problems.map((problem) => `Scaling policy invalid: ${problem}`),
  );
}
