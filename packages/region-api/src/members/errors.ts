import { errorFactory, type ErrorTable } from '@steppe/http';

export const MEMBER_ERRORS = {
  JOIN_ADDRESS_IS_QUERY: { status: 400, text: 'invalid address: only retry_join takes exec= and provider=' },
  JOIN_ADDRESS_MISSING: { status: 400, text: 'missing address to join' },
  FORCE_LEAVE_NODE_MISSING: { status: 400, text: 'missing node to force leave' },
  PRUNE_INVALID: { status: 400, text: 'invalid prune value' },
  KEYRING_OPERATION_UNKNOWN: { status: 404, text: 'resource not found' },
  KEYRING_OPERATION_FAILED: { status: 500, level: 'warn', text: (reason: string) => reason },
  KEYRING_KEY_NEEDED: { status: 409, text: (reason: string) => reason },
  KEY_ROTATION_STOPPED: { status: 500, level: 'warn', text: (reason: string) => reason },
} as const satisfies ErrorTable;

export const memberError = errorFactory(MEMBER_ERRORS);
