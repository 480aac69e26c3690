import { errorFactory, type ErrorTable } from '@steppe/http';

export const NODE_ERRORS = {
  NODE_NOT_FOUND: { status: 404 },
  NODE_AMBIGUOUS: { status: 409 },
  NODE_DRAINING: { status: 500, level: 'debug' },
  NODE_INTRODUCTION_REFUSED: { status: 403 },
  NODE_CHANGE_INVALID: { status: 400, text: (reason: string) => reason },
} as const satisfies ErrorTable;

export const nodeError = errorFactory(NODE_ERRORS);
