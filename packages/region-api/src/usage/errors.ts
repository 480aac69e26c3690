import { errorFactory, type ErrorTable } from '@steppe/http';

export const USAGE_ERRORS = {
  USAGE_IDS_TOO_MANY: {
    status: 400,
    text: (most: number, count: number) => `at most ${most} id parameters are allowed, got ${count}`,
  },
} as const satisfies ErrorTable;

export const usageError = errorFactory(USAGE_ERRORS);
