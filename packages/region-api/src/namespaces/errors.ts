import type { ErrorTable } from '@steppe/http';

export const NAMESPACE_ERRORS = {
  NAMESPACE_NOT_FOUND: { status: 404 },
  NAMESPACE_REFUSED: { status: 400 },
} as const satisfies ErrorTable;
