import { errorFactory, type ErrorTable } from '@steppe/http';

export const ALLOCATION_ERRORS = {
  ALLOC_NOT_FOUND: { status: 404, text: 'alloc not found' },
  ALLOC_TO_STOP_NOT_FOUND: { status: 404 },
} as const satisfies ErrorTable;

export const allocationError = errorFactory(ALLOCATION_ERRORS);
