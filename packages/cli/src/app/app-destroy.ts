import type { ApiClient } from '@steppe/api';
import {
  COMMAND_TERMS,
  deleteAppVolume,
  destroyApp,
  findRemains,
  noSuchApp,
  requireTarget,
} from '@steppe/apps/internal';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { eventPrinter } from './event-printer.js';
import { chooseApp, COMMON_FLAGS, readChosenApp } from './find-app.js';

export const appDestroy = defineCommand({
  flags: {
    ...COMMON_FLAGS,
    volumes: { kind: 'bool', usage: 'also delete the volumes, with their data' },
    yes: { kind: 'bool', usage: 'do not ask for confirmation' },
  },
  takes: '',
  help: 'Purges all jobs of an app, and deletes its stored values. Its volumes stay, and a later deployment uses them again.',
  run: async ({ flags, io }) => {
    const app = chooseApp(flags, io);
    const { client, name } = app;
    if (app.ignoredNamespace !== undefined)
      throw new UsageError('Name the namespace of the app to destroy with -namespace');
    const state = await readChosenApp(app, io);
    const { volumes = [] } = state;
    if (flags.volumes === true && state.volumes === undefined)
      throw new Error('Error listing the volumes: Permission denied');
    const remains = await findRemains(client, state);
    const doomed = flags.volumes === true ? volumes : [];
    if (!remains.exists && doomed.length === 0) throw noSuchApp(state);
    requireTarget(app, state.spec, COMMAND_TERMS);
    if (doomed.length > 0 && !(await mayDeleteVolumes(client, state.namespace)))
      throw new Error(
        'Deleting volumes needs the capability "host-volume-delete". Nothing was destroyed; leave out -volumes, or use another token.',
      );
    const names = oneLine(volumes.map(({ Name }) => Name).join(', '));
    const question = `Destroy the app "${name}" with all its versions and stored values${doomed.length === 0 ? '' : `, and the data of ${names}`}?`;
    if (flags.yes !== true && !(await confirm(io, question))) return 1;

    await destroyApp({ client, report: eventPrinter(io) }, state, remains);
    if (remains.exists) io.writeOut(`Destroyed the app ${name}.\n`);
    for (const { ID, Name } of doomed) {
      await withErrorPrefix(`Error deleting the volume ${oneLine(Name)}: `, () => deleteAppVolume(client, ID));
      io.writeOut(`Deleted the volume ${oneLine(Name)}.\n`);
    }

    if (volumes.length > doomed.length)
      io.writeOut(
        `Its data stays in ${names}. To delete it, run this again with -volumes${app.claimedTarget === undefined ? '' : ` -namespace=${app.scope['namespace'] ?? 'default'}, and without -target`}.\n`,
      );
    return 0;
  },
});

/** True if the servers do not tell, as without ACLs. */
async function mayDeleteVolumes(client: ApiClient, namespace: string): Promise<boolean> {
  try {
    const { AccessorID: Token } = await client.get('/v1/acl/token/self');
    const question = { Token, Check: 'NsOpAnyOf', Args: [namespace, 'host-volume-delete'] };
    return (await client.put('/v1/acl/explain', {}, question)).Allowed;
  } catch {
    return true;
  }
}
