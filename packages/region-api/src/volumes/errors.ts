import { errorFactory, type ErrorTable } from '@steppe/http';

export const VOLUME_ERRORS = {
  VOLUME_UNKNOWN: { status: 404, text: 'volume not found' },
  VOLUME_REFUSED: { status: 500, level: 'debug' },
  // Never thrown, but part of the released type of error codes.
  CSI_UNSUPPORTED: { status: 501, text: 'CSI volumes are not supported' },
} as const satisfies ErrorTable;

export const volumeError = errorFactory(VOLUME_ERRORS);
