import { errorFactory, type ErrorTable } from '@steppe/http';

export const CSI_ERRORS = {
  CSI_REQUEST_INVALID: { status: 400, text: (reason: string) => reason },
} as const satisfies ErrorTable;

export const csiError = errorFactory(CSI_ERRORS);
