import type { ApiClient } from '@steppe/api';
import { listProgram, sendProgram, type ShippedProgram } from '@steppe/apps/internal';

export const WATCHER_PROGRAM = { packageName: '@steppe/cli', name: 'doctor-watch', from: import.meta.url };

export const sendWatcherProgram = (client: ApiClient): Promise<ShippedProgram> =>
  sendProgram(client, listProgram(WATCHER_PROGRAM));
