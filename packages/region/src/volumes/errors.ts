export const VOLUME_ERROR_TEXTS = {
  VOLUME_REFUSED: (reason: string) => reason,
} as const;
