import type { ErrorTable } from '@steppe/http';

export const NODE_POOL_ERRORS = {
  NODE_POOL_NOT_FOUND: { status: 404 },
  NODE_POOL_REFUSED: { status: 400 },
} as const satisfies ErrorTable;
