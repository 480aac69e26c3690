import { NOT_ENABLED, readWatcher, tryDelivery } from '@steppe/operations/alerts/internal';
import { oneLine } from '@steppe/values/internal';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { createInstallSession } from '../shared/install-session.js';
import { createNotificationsClient } from './notifications-client.js';
import { sendWatcherProgram } from './watcher-program.js';

export const notificationsTest = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Sends a test message, and a ping if one is set, from the node on which the watcher runs.',
  run: async ({ flags, io }) => {
    const client = createNotificationsClient({ flags, io });
    const { settings, running } = await readWatcher(client);
    if (settings === undefined) throw new Error(NOT_ENABLED);
    const [watcher] = running;
    if (watcher === undefined) throw new Error('The watcher does not run; see `steppe notifications status`.');
    const trial = { ...createInstallSession(client, io), settings, program: await sendWatcherProgram(client) };
    if (await tryDelivery(trial, { ID: watcher.NodeID, Name: watcher.NodeName })) return 0;
    throw new Error(`The node ${oneLine(watcher.NodeName)} cannot run the test, because it is full or not eligible.`);
  },
});
