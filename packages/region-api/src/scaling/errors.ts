import { errorFactory, type ErrorTable } from '@steppe/http';

export const SCALING_ERRORS = {
  SCALING_POLICY_UNKNOWN: { status: 404, text: 'policy not found' },
} as const satisfies ErrorTable;

export const scalingError = errorFactory(SCALING_ERRORS);
