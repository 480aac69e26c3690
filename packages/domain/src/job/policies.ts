import { duration, flag, integer, nullIfZero, text, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { among, filledLate } from '../wire/written-form.js';
import { CHOICES } from './choices.js';

/** Whether and when a task that has exited is restarted on its node. */
export const RESTART_POLICY_WIRE = wireSchema('RestartPolicy', {
  attempts: integer('Attempts'),
  /** The period in which `attempts` are counted. */
  intervalMs: duration('Interval'),
  delayMs: duration('Delay'),
  /** `fail`: the allocation fails when no attempts are left; `delay`: it waits for the next interval. */
  mode: among(CHOICES.restartMode, text('Mode')),
  renderTemplates: flag('RenderTemplates'),
});
export type RestartPolicy = WireOf<typeof RESTART_POLICY_WIRE>;

/** Whether and when a failed allocation is replaced, on another node if possible. */
export const RESCHEDULE_POLICY_WIRE = wireSchema('ReschedulePolicy', {
  attempts: integer('Attempts'),
  intervalMs: duration('Interval'),
  delayMs: duration('Delay'),
  /** `constant`, `exponential` or `fibonacci`. */
  delayFunction: among(CHOICES.delayFunction, text('DelayFunction')),
  maxDelayMs: duration('MaxDelay'),
  unlimited: flag('Unlimited'),
});
export type ReschedulePolicy = WireOf<typeof RESCHEDULE_POLICY_WIRE>;

/** How many allocations are updated at once, and when an update counts as healthy. */
export const UPDATE_STRATEGY_WIRE = wireSchema('UpdateStrategy', {
  staggerMs: duration('Stagger', 30_000),
  maxParallel: integer('MaxParallel', 1),
  /** `checks`, `task_states` or `manual`. */
  healthCheck: among(CHOICES.updateHealth, text('HealthCheck', 'checks')),
  minHealthyTimeMs: duration('MinHealthyTime', 10_000),
  healthyDeadlineMs: duration('HealthyDeadline', 300_000),
  /** 0 for no deadline. */
  progressDeadlineMs: duration('ProgressDeadline', 600_000),
  canary: integer('Canary'),
  autoRevert: flag('AutoRevert'),
  autoPromote: flag('AutoPromote'),
});
export type UpdateStrategy = WireOf<typeof UPDATE_STRATEGY_WIRE>;

/** How many allocations migrate from a draining node at once. */
export const MIGRATE_STRATEGY_WIRE = wireSchema('MigrateStrategy', {
  maxParallel: integer('MaxParallel', 1),
  healthCheck: among(CHOICES.migrateHealth, text('HealthCheck', 'checks')),
  minHealthyTimeMs: duration('MinHealthyTime', 10_000),
  healthyDeadlineMs: duration('HealthyDeadline', 300_000),
});
export type MigrateStrategy = WireOf<typeof MIGRATE_STRATEGY_WIRE>;

/** How allocations on disconnected nodes are handled. */
export const DISCONNECT_STRATEGY_WIRE = wireSchema('DisconnectStrategy', {
  /** How long until they count as lost; 0 for immediately. */
  lostAfterMs: filledLate(nullIfZero(duration('LostAfter'))),
  /** How long the node itself keeps them running; 0 for no limit. */
  stopOnClientAfterMs: filledLate(nullIfZero(duration('StopOnClientAfter'))),
  replace: flag('Replace', true),
  /** `best_score`, `keep_original`, `keep_replacement` or `longest_running`. */
  reconcile: among(CHOICES.reconcile, text('Reconcile', 'best_score')),
});
export type DisconnectStrategy = WireOf<typeof DISCONNECT_STRATEGY_WIRE>;
