import type { FlagTable } from '@steppe/config';
import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { explained } from '../shared/acl-input.js';
import { meantObject } from './meant-object.js';
import { findJob } from '../job/job-lookup.js';
import { JOB, SHOWN_KINDS } from '../shared/object-kinds.js';
import { jobPage, openPage, pageAddress } from '../shared/web-page.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  authenticate: { kind: 'bool', usage: 'log in with your ACL token' },
  'show-url': { kind: 'bool', usage: 'only print the address' },
} as const satisfies FlagTable;

/** Folders of the web interface, by the kind of the objects that they show. */
const FOLDERS: ReadonlyMap<string, string> = new Map([
  ['job', 'jobs'],
  ['allocation', 'allocations'],
  ['node', 'clients'],
]);

export const ui = defineCommand({
  flags: FLAGS,
  takes: '[<id or prefix>]',
  help: 'Opens the web interface of an agent in the browser, perhaps at a job, an allocation or a node.',
  run: async ({ flags, args, io }) => {
    const client = clientOf({ flags, io });
    const [id] = args;
    let page = pageAddress({ flags, io });
    if (id !== undefined) {
      const kinds = SHOWN_KINDS.filter(({ name }) => FOLDERS.has(name));
      const { kind, name } = await explained('Error querying: ', () => meantObject(client, id, kinds));
      // The same id can exist in several namespaces.
      const shownName = kind === JOB ? jobPage(await findJob(client, name)) : name;
      page = pageAddress({ flags, io }, FOLDERS.get(kind.name) ?? '', shownName);
    }
    const shown = shownAddress(page);
    if (flags.authenticate === true) {
      const { OneTimeToken: token } = await explained('Error creating a one-time token: ', () =>
        client.post('/v1/acl/token/onetime'),
      );
      page.searchParams.set('ott', token?.OneTimeSecretID ?? '');
    }
    if (flags['show-url'] === true) {
      io.writeOut(`URL for web UI: ${shownAddress(page)}\n`);
      return 0;
    }
    // The token is not printed, because whoever reads it first is logged in.
    io.writeOut(`Opening URL "${shown}"${flags.authenticate === true ? ' with one-time token' : ''}\n`);
    await openPage(io, page);
    return 0;
  },
});

/** An address without the slash that URLs add to an empty path. */
const shownAddress = ({ origin, pathname, search }: URL): string =>
  `${origin}${pathname === '/' ? '' : pathname}${search}`;
