import { unlessMissing } from '@steppe/api/internal';
import { BACKUPS_JOB, readStoredSecrets, secretsOf, TRIAL_JOB } from '@steppe/operations/backups/internal';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { deleteTokens, listTokens, openSession, setDue, stopRuns } from './backups-session.js';

export const backupsDisable = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Turns scheduled backups off, and deletes their token, passphrase and credentials from the region. The repository stays. Needs a management token.',
  run: async ({ flags, io }) => {
    const session = await openSession(flags, io);
    const { client, caller } = session;
    // A restore gives the operator this token if all others expire.
    if ((await listTokens(client)).includes(caller))
      throw new Error('This would delete your token. Use another, from `steppe acl token create -type=management`.');
    const url = (await readStoredSecrets(client))?.repository.url;
    for (const id of [BACKUPS_JOB.id, TRIAL_JOB])
      await unlessMissing(client.delete('/v1/job/{id}', { id, purge: true }));
    await stopRuns(session);
    // Without its token, a run that is ending cannot write a record after this command.
    await deleteTokens(session);
    for (const id of [BACKUPS_JOB.id, TRIAL_JOB]) await unlessMissing(client.delete('/v1/var/{path}', secretsOf(id)));
    await setDue(session, undefined);
    io.writeOut(
      `Backups are off.${url === undefined ? '' : ` The earlier ones stay in ${url}, and need their passphrase.`}\n`,
    );
    return 0;
  },
});
