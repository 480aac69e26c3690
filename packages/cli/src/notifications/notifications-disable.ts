import { removeWatcher } from '@steppe/operations/alerts/internal';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { createNotificationsClient } from './notifications-client.js';

export const notificationsDisable = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Removes the job of the watcher, its policy, its addresses and its state. An outside service that got its pings will report their end.',
  run: async ({ flags, io }) => {
    await removeWatcher(createNotificationsClient({ flags, io }));
    io.writeOut('Notifications are off.\n');
    return 0;
  },
});
