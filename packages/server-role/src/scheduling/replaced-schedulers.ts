import type { Logger, Startable } from '@steppe/runtime';
import type { PlacementRule, SchedulerContribution } from '@steppe/scheduler';

export interface ReplacedSchedulersDeps {
  readonly rules: readonly PlacementRule[];
  /** The schedulers that a module has put in place of built-in ones. */
  readonly replaced: readonly SchedulerContribution[];
  readonly logger: Logger;
}

/** Warns at startup, because a scheduler that was written before a rule was added would skip it silently. */
export function replacedSchedulersWarning({ rules, replaced, logger }: ReplacedSchedulersDeps): Startable {
  return {
    name: 'placement rules',
    phase: 'work',
    start: async () => {
      if (rules.length === 0 || replaced.length === 0) return;
      logger.warn('a replaced scheduler applies placement rules only if it passes them to builtInScheduler', {
        schedulers: replaced.map(({ type }) => type),
        rules: rules.map(({ name }) => name),
      });
    },
    stop: () => Promise.resolve(),
  };
}
