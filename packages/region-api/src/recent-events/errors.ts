import { errorFactory, type ErrorTable } from '@steppe/http';

export const RECENT_EVENT_ERRORS = {
  EVENT_LIMIT_INVALID: { status: 400, text: 'limit must be a positive integer' },
} as const satisfies ErrorTable;

export const recentEventError = errorFactory(RECENT_EVENT_ERRORS);
