import { errorFactory, type ErrorTable } from '@steppe/http';

export const SNAPSHOT_ERRORS = {
  ROW_REQUEST_REFUSED: { status: 400 },
  PLAN_PREDATES_REPAIR: { status: 500 },
  ROW_UNREADABLE: { status: 500 },
  SNAPSHOT_UNUSABLE: { status: 400, text: (reason: string) => reason },
  EPOCH_MISMATCH: { status: 409 },
  RESTORE_RUNNING: { status: 409, text: 'another snapshot is being restored' },
} as const satisfies ErrorTable;

export const snapshotError = errorFactory(SNAPSHOT_ERRORS);
