import { goQuote } from '@steppe/values';

export const UNREADABLE_ROW_ERROR_TEXTS = {
  PLAN_PREDATES_REPAIR: 'plan was made before an unreadable row was repaired',
  ROW_REQUEST_REFUSED: (reason: string) => reason,
  ROW_UNREADABLE: (table: string, key: string) => `stored row ${goQuote(key)} of ${table} cannot be read`,
} as const;
