import { errorFactory, type ErrorTable } from '@steppe/http';

export const IMPORT_ERRORS = {
  IMPORT_REQUEST_INVALID: { status: 400, text: (reason: string) => reason },
  JOB_HELD: { status: 409 },
} as const satisfies ErrorTable;

export const importError = errorFactory(IMPORT_ERRORS);
