export const BACKUP_ERROR_TEXTS = {
  EPOCH_MISMATCH: 'epoch mismatch: the state of the servers has been replaced or restored',
} as const;
