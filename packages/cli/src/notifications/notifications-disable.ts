import { unlessMissing } from '@steppe/api/internal';
import { unlessWithoutAcl } from '@steppe/apps/internal';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { createNotificationsClient, readWatcher } from './stored-watcher.js';
import { FAILURE_PATHS, NOTIFICATIONS, settingsPath, STATE_PATH, TRIAL_JOB } from './variables.js';
import { SETTINGS_META } from './watcher-job.js';

export const notificationsDisable = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Removes the job of the watcher, its policy, its addresses and its state. An outside service that got its pings will report their end.',
  run: async ({ flags, io }) => {
    const client = createNotificationsClient({ flags, io });
    const { job } = await readWatcher(client);
    // The policy goes first, so that no permission outlasts a failure.
    await unlessWithoutAcl(client.delete('/v1/acl/policy/{name}', { name: NOTIFICATIONS }));
    for (const id of job?.Meta?.[SETTINGS_META] === undefined ? [TRIAL_JOB] : [NOTIFICATIONS, TRIAL_JOB])
      await unlessMissing(client.delete('/v1/job/{id}', { id, purge: true }));
    for (const path of [...[NOTIFICATIONS, TRIAL_JOB].map(settingsPath), STATE_PATH, ...Object.values(FAILURE_PATHS)])
      await unlessMissing(client.delete('/v1/var/{path}', { path }));
    io.writeOut('Notifications are off.\n');
    return 0;
  },
});
