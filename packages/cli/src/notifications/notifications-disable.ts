import { unlessMissing } from '@steppe/api/internal';
import { unlessWithoutAcl } from '@steppe/apps/internal';
import { FAILURE_PATHS, NOTIFICATIONS, settingsPath, STATE_PATH, TRIAL_JOB } from '@steppe/operations/alerts/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { createNotificationsClient } from './notifications-client.js';

export const notificationsDisable = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Removes the job of the watcher, its policy, its addresses and its state. An outside service that got its pings will report their end.',
  run: async ({ flags, io }) => {
    const client = createNotificationsClient({ flags, io });
    // The policy goes first, so that no permission outlasts a failure.
    await withErrorPrefix('Error deleting the policy, which needs a management token: ', () =>
      unlessWithoutAcl(client.delete('/v1/acl/policy/{name}', { name: NOTIFICATIONS })),
    );
    for (const id of [NOTIFICATIONS, TRIAL_JOB])
      await unlessMissing(client.delete('/v1/job/{id}', { id, purge: true }));
    for (const path of [...[NOTIFICATIONS, TRIAL_JOB].map(settingsPath), STATE_PATH, ...Object.values(FAILURE_PATHS)])
      await unlessMissing(client.delete('/v1/var/{path}', { path }));
    io.writeOut('Notifications are off.\n');
    return 0;
  },
});
