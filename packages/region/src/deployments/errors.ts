export const DEPLOYMENT_ERROR_TEXTS = {
  DEPLOYMENT_NOT_FOUND: 'deployment not found',
  DEPLOYMENT_REFUSED: (reason: string) => reason,
} as const;
