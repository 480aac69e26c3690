import { errorFactory, type ErrorTable } from '@steppe/http';

export const CA_ERRORS = {
  CA_ROTATION_REFUSED: { status: 400, text: (reason: string) => `cannot rotate the CA: ${reason}` },
  CA_ROTATION_FAILED: { status: 503, text: (server: string, reason: string) => `server ${server}: ${reason}` },
} as const satisfies ErrorTable;

export const caError = errorFactory(CA_ERRORS);
