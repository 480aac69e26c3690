import type { ApiClient } from '@steppe/api';
import { NOTIFICATIONS } from '@steppe/operations/alerts/internal';
import { createCommandClient, type connectionOf } from '../shared/command.js';

export const createNotificationsClient = ({ flags, io }: Parameters<typeof connectionOf>[0]): ApiClient =>
  createCommandClient({ flags: { ...flags, namespace: NOTIFICATIONS }, io });
