import { errorFactory, type ErrorTable } from '@steppe/http';

export const VARIABLE_ERRORS = {
  VARIABLE_UNKNOWN: { status: 404, text: 'variable not found' },
  VARIABLE_PATH_MISSING: { status: 400, text: 'missing variable path' },
  VARIABLE_CAS_INVALID: { status: 400, text: (reason: string) => `can not parse cas: ${reason}` },
  VARIABLE_LOCK_AMBIGUOUS: { status: 400, text: 'multiple lock operations' },
  VARIABLE_LOCK_CONFLICT: { status: 400, text: "CAS can't be used with lock operations" },
  VARIABLE_LOCK_UNEXPECTED: { status: 400, text: 'variable should not contain lock definition' },
  VARIABLE_RELEASE_INVALID: { status: 400, text: "lock release operation doesn't take variable items" },
  VARIABLE_LOCKED: { status: 409 },
  VARIABLE_MISSING: { status: 404 },
  VARIABLE_NOT_LOCKED: { status: 409 },
  VARIABLE_REFUSED: { status: 400 },
  VARIABLE_UNREADABLE: { status: 500 },
} as const satisfies ErrorTable;

export const variableError = errorFactory(VARIABLE_ERRORS);
