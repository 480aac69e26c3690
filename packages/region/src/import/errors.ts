import { goQuote } from '@steppe/values';

export const IMPORT_ERROR_TEXTS = {
  JOB_HELD: (id: string) => `job ${goQuote(id)} is held since its import: run "steppe import release" first`,
} as const;
