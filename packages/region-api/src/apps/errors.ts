import { errorFactory, type ErrorTable } from '@steppe/http';

export const APP_ERRORS = {
  APP_NOT_FOUND: { status: 404 },
  APP_CONFLICT: { status: 409 },
  APP_CHANGED: { status: 409 },
  APP_REFUSED: { status: 400 },
  APP_REQUEST_INVALID: { status: 400, text: (reason: string) => reason },
} as const satisfies ErrorTable;

export const appError = errorFactory(APP_ERRORS);
