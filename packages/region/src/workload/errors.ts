export const WORKLOAD_ERROR_TEXTS = {
  ROOT_KEY_NOT_FOUND: 'root key not found',
  ROOT_KEY_REFUSED: (reason: string) => reason,
  SIGNING_KEY_MISSING: 'the region has no root key yet',
  SIGNING_REFUSED: (allocation: string, reason: string) =>
    `no token for a task of allocation "${allocation}": ${reason}`,
} as const;
