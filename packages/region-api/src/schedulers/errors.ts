import { errorFactory, type ErrorTable } from '@steppe/http';

export const SCHEDULER_ERRORS = {
  RULE_NOT_FOUND: { status: 404, text: 'the region has no rule of this name' },
  SCHEDULER_ALGORITHM_INVALID: { status: 400 },
  SCHEDULERS_BODY_INVALID: { status: 400, text: (reason: string) => `Invalid request: ${reason}` },
  /** Nomad's Go client expects exactly this text, so the cause is the error's `explanation`, which becomes a header. */
  SCHEDULERS_VALUES_INVALID: { status: 400, text: 'Invalid request' },
} as const satisfies ErrorTable;

export const schedulerError = errorFactory(SCHEDULER_ERRORS);
