import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { findJob } from '../job/job-lookup.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, type Command } from '../shared/command.js';
import type { ObjectKind } from '../shared/object-kind.js';
import { findUiUrl, jobPage, openPage } from '../shared/web-ui.js';
import { resolveByPrefix } from './resolve-by-prefix.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  authenticate: { kind: 'bool', usage: 'log in with your ACL token' },
  'show-url': { kind: 'bool', usage: 'only print the URL' },
} as const satisfies FlagTable;

/** Sections of the web UI by object kind. */
const SECTIONS: ReadonlyMap<string, string> = new Map([
  ['job', 'jobs'],
  ['allocation', 'allocations'],
  ['node', 'clients'],
]);

export const ui = (kinds: readonly ObjectKind[]): Command =>
  defineCommand({
    flags: FLAGS,
    takes: '[<id or prefix>]',
    help: 'Opens the web UI of an agent in a browser, optionally at a job, an allocation or a node.',
    run: async ({ flags, args, io }) => {
      const client = createCommandClient({ flags, io });
      const [id] = args;
      let names: readonly string[] = [];
      if (id !== undefined) {
        const supported = kinds.filter(({ name }) => SECTIONS.has(name));
        const { kind, name } = await withErrorPrefix('Error querying: ', () => resolveByPrefix(client, id, supported));
        // The same ID can exist in several namespaces.
        const shownName = kind.name === 'job' ? jobPage(await findJob(client, name)) : name;
        names = [SECTIONS.get(kind.name) ?? '', shownName];
      }
      const page = await findUiUrl({ flags, io }, ...names);
      const shown = shownAddress(page);
      if (flags.authenticate === true) {
        const { OneTimeToken: token } = await withErrorPrefix('Error creating a one-time token: ', () =>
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

/** Omits the slash that `URL` adds to an empty path. */
const shownAddress = ({ origin, pathname, search }: URL): string =>
  `${origin}${pathname === '/' ? '' : pathname}${search}`;
