import { deleteAppVolume, destroyApp, planDestruction } from '@steppe/apps/internal';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { defineCommand } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { COMMON_FLAGS, connectToApp } from './find-app.js';

export const appDestroy = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    volumes: { kind: 'bool', usage: 'also delete the volumes, with their data' },
    yes: { kind: 'bool', usage: 'do not ask for confirmation' },
  },
  takes: '',
  help: 'Purges all jobs of an app, and deletes its stored values. Its volumes stay, and a later deployment uses them again.',
  run: async ({ flags, io }) => {
    const session = connectToApp(flags, io);
    const { client, choice } = session;
    const destruction = await planDestruction(session, choice, { deletesVolumes: flags.volumes === true });
    const { volumesToDelete, exists } = destruction;
    const { name, volumes = [] } = destruction.app;
    const names = oneLine(volumes.map(({ Name }) => Name).join(', '));
    const question = `Destroy the app "${name}" with all its versions and stored values${volumesToDelete.length === 0 ? '' : `, and the data of ${names}`}?`;
    if (flags.yes !== true && !(await confirm(io, question))) return 1;

    await destroyApp(session, destruction);
    if (exists) io.writeOut(`Destroyed the app ${name}.\n`);
    for (const { ID, Name } of volumesToDelete) {
      await withErrorPrefix(`Error deleting the volume ${oneLine(Name)}: `, () => deleteAppVolume(client, ID));
      io.writeOut(`Deleted the volume ${oneLine(Name)}.\n`);
    }

    if (volumes.length > volumesToDelete.length)
      io.writeOut(
        `Its data stays in ${names}. To delete it, run this again with -volumes${choice.claimedTarget === undefined ? '' : ` -namespace=${choice.scope['namespace'] ?? 'default'}, and without -target`}.\n`,
      );
    return 0;
  },
});
