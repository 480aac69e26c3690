import { goQuote } from '@steppe/values';

export const VARIABLE_ERROR_TEXTS = {
  VARIABLE_LOCKED: 'attempting to modify locked variable',
  VARIABLE_MISSING: "variable doesn't exist",
  VARIABLE_NOT_LOCKED: "variable doesn't hold a lock",
  VARIABLE_REFUSED: (reason: string) => reason,
  VARIABLE_UNREADABLE: (path: string, reason: string) => `variable ${goQuote(path)} cannot be decrypted: ${reason}`,
} as const;
