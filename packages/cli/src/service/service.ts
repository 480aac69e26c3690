import { shellWord } from '@steppe/command-line';
import { goQuote } from '@steppe/values';
import { joinHostPort, withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { pageOf } from '../shared/pagination.js';
import { requireArgument } from '../shared/require-argument.js';

const SHORT_ID = 8;
const NONE = 'No service registrations found';

const tagsOf = (tags: readonly string[] | null): string => `[${(tags ?? []).join(',')}]`;

export const serviceList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the services that tasks have registered, with their tags.',
  run: async ({ flags, io }) => {
    const namespaces = await withErrorPrefix('Error listing service registrations: ', () =>
      createCommandClient({ flags, io }).get('/v1/services', { healthy: false }),
    );
    const text = formatted(flags, namespaces);
    if (text !== undefined || namespaces.length === 0) {
      io.writeOut(text ?? `${NONE}\n`);
      return 0;
    }
    const isWide = flags.namespace === '*';
    const rows = namespaces.flatMap(({ Namespace, Services }) =>
      Services.toSorted((a, b) => (a.ServiceName < b.ServiceName ? -1 : 1)).map(({ ServiceName, Tags }) => [
        ServiceName,
        ...(isWide ? [Namespace] : []),
        tagsOf(Tags),
      ]),
    );
    io.writeOut(`${formatColumns([['Service Name', ...(isWide ? ['Namespace'] : []), 'Tags'], ...rows])}\n`);
    return 0;
  },
});

export const serviceInfo = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    filter: { kind: 'string', usage: 'show only instances that match this expression' },
    healthy: { kind: 'bool', usage: 'show only healthy instances' },
    'per-page': { kind: 'int', usage: 'show at most this many instances' },
    'page-token': { kind: 'string', usage: 'continue with this token of the previous page' },
    verbose: { kind: 'bool', usage: 'show full IDs' },
  },
  takes: '<service name>',
  help: 'Lists the instances of a service. If one of them is not passing its checks, the list shows the health of each.',
  run: async ({ flags, args, io }) => {
    const name = requireArgument(args, '<service_name>');
    const { value, nextToken } = await withErrorPrefix('Error listing service registrations: ', () =>
      createCommandClient({ flags, io }).page('/v1/service/{path}', {
        path: name,
        healthy: flags.healthy === true,
        ...pageOf(flags),
      }),
    );
    const instances = value;
    if (instances.length === 0 && flags.filter === undefined && flags['page-token'] === undefined) {
      const kind = flags.healthy === true ? 'healthy ' : '';
      throw new Error(`Error listing service registrations: No ${kind}service registrations of ${goQuote(name)} found`);
    }
    const text = formatted(flags, instances);
    if (text !== undefined || instances.length === 0) {
      io.writeOut(text ?? `${NONE}\n`);
      return 0;
    }
    const idOf = (id: string): string => (flags.verbose === true ? id : id.slice(0, SHORT_ID));
    const showsHealth = instances.some(({ Health = 'passing' }) => Health !== 'passing');
    const rows = instances.map(({ JobID, Address, Port, Tags, NodeID, AllocID, Health = '' }) => [
      JobID,
      joinHostPort(Address, Port),
      tagsOf(Tags),
      idOf(NodeID),
      idOf(AllocID),
      ...(showsHealth ? [Health] : []),
    ]);
    const header = ['Job ID', 'Address', 'Tags', 'Node ID', 'Alloc ID', ...(showsHealth ? ['Health'] : [])];
    io.writeOut(`${formatColumns([header, ...rows])}\n`);
    if (nextToken !== undefined) {
      io.writeOut(`\n\nMore instances are available. Show the next page with -page-token=${shellWord(nextToken)}\n`);
    }
    return 0;
  },
});

export const serviceDelete = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<service name> <service id>',
  help: 'Deletes an instance of a service. Its node registers it again when the task restarts.',
  run: async ({ flags, args, io }) => {
    const [name, id] = args;
    if (name === undefined || id === undefined || args.length > 2) {
      throw new UsageError('This command takes two arguments: <service_name> and <service_id>');
    }
    await withErrorPrefix('Error deleting service registration: ', () =>
      createCommandClient({ flags, io }).delete('/v1/service/{path}', { path: `${name}/${id}` }),
    );
    io.writeOut('Successfully deleted service registration\n');
    return 0;
  },
});
