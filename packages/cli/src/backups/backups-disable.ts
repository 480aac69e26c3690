import { disableBackups, readStoredSecrets } from '@steppe/operations/backups/internal';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { openSession } from './backups-session.js';

export const backupsDisable = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Turns scheduled backups off, and deletes their token, passphrase and credentials from the region. The repository stays. Needs a management token.',
  run: async ({ flags, io }) => {
    const session = await openSession(flags, io);
    const url = (await readStoredSecrets(session.client))?.repository.url;
    await disableBackups(session);
    io.writeOut(
      `Backups are off.${url === undefined ? '' : ` The earlier ones stay in ${url}, and need their passphrase.`}\n`,
    );
    return 0;
  },
});
