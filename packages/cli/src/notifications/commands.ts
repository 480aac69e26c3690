import type { CommandGroup } from '../shared/command-group.js';

export const NOTIFICATIONS_GROUP: CommandGroup = {
  synopses: { notifications: 'manage the messages about what `steppe doctor` finds' },
  commands: [
    {
      name: 'notifications disable',
      synopsis: 'stop the notifications, and delete their addresses',
      load: async () => (await import('./notifications-disable.js')).notificationsDisable,
    },
    {
      name: 'notifications enable',
      synopsis: 'tell a webhook when a problem begins or ends',
      load: async () => (await import('./notifications-enable.js')).notificationsEnable,
    },
    {
      name: 'notifications status',
      synopsis: 'show the settings, the watcher and its findings',
      load: async () => (await import('./notifications-status.js')).notificationsStatus,
    },
    {
      name: 'notifications test',
      synopsis: 'send a test message from the node of the watcher',
      load: async () => (await import('./notifications-test.js')).notificationsTest,
    },
  ],
};
