export const APP_ERROR_TEXTS = {
  APP_NOT_FOUND: 'app not found',
  APP_CONFLICT: (reason: string) => reason,
  APP_REQUEST_INVALID: (reason: string) => reason,
} as const;
