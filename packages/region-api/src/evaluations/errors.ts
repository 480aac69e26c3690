import { errorFactory, type ErrorTable } from '@steppe/http';

export const EVALUATION_ERRORS = {
  EVAL_NOT_FOUND: { status: 404 },
  EVALS_DELETE_REFUSED: { status: 400, text: (reason: string) => reason },
  EVALS_BROKER_RUNNING: { status: 500, level: 'debug' },
} as const satisfies ErrorTable;

export const evaluationError = errorFactory(EVALUATION_ERRORS);
