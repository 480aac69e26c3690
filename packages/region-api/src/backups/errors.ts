import { errorFactory, type ErrorTable } from '@steppe/http';

export const BACKUP_ERRORS = {
  BACKUP_KEYS_REFUSED: {
    status: 400,
    text: (setting: string) =>
      `a server hands out its keys only with ${setting}; use \`steppe operator snapshot save\`, and copy the keys yourself`,
  },
  BACKUP_TIME_INVALID: { status: 400, text: 'created must be a time in Unix milliseconds' },
} as const satisfies ErrorTable;

export const backupError = errorFactory(BACKUP_ERRORS);
