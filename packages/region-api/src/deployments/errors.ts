import { errorFactory, type ErrorTable } from '@steppe/http';

export const DEPLOYMENT_ERRORS = {
  DEPLOYMENT_NOT_FOUND: { status: 404 },
  DEPLOYMENT_REFUSED: { status: 400, text: (reason: string) => reason },
  DEPLOYMENT_ID_EMPTY: { status: 400, text: 'missing deployment ID' },
} as const satisfies ErrorTable;

export const deploymentError = errorFactory(DEPLOYMENT_ERRORS);
