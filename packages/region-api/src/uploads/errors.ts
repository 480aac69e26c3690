import { errorFactory, type ErrorTable } from '@steppe/http';

export const UPLOAD_ERRORS = {
  UPLOAD_NOT_FOUND: { status: 404 },
  UPLOAD_INVALID: { status: 400 },
  UPLOAD_TOO_LARGE: { status: 413 },
  UPLOAD_NO_SPACE: { status: 507 },
  UPLOAD_NO_QUORUM: { status: 503 },
  UPLOAD_UNAVAILABLE: { status: 503 },
  UPLOAD_CORRUPT: { status: 500 },
  UPLOAD_IN_USE: { status: 409 },
  UPLOAD_SIZE_INVALID: { status: 400, text: 'size must be the number of bytes in the upload' },
} as const satisfies ErrorTable;

export const uploadError = errorFactory(UPLOAD_ERRORS);
