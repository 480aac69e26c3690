import { sendSteppeOnly } from '@steppe/api/internal';
import { parseJoinToken } from '@steppe/certificates/internal';
import { shellWord } from '@steppe/command-line';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { requireArgument } from '../shared/require-argument.js';

const send = <T>(action: string, request: () => Promise<T>): Promise<T> =>
  withErrorPrefix(`Error ${action}: `, () => sendSteppeOnly('join tokens', request));

export const joinTokenCreate = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    role: { kind: 'string', oneOf: ['client', 'server'], usage: 'role of the joining machines; default client' },
    ttl: { kind: 'string', value: 'duration', usage: 'time until it expires; default 24h for clients, 1h for servers' },
    'node-pool': {
      kind: 'string',
      value: 'node pool',
      usage: 'node pool that the clients join, instead of the default pool',
    },
    'node-class': { kind: 'string', usage: 'class that the clients must have; default any' },
    datacenter: { kind: 'string', usage: 'datacenter that the clients must be in; default any' },
    description: { kind: 'string', usage: 'what the token is for' },
  },
  takes: '',
  help: 'Creates a token with which any number of machines can join until it expires, and prints the command for them.',
  run: async ({ flags, io }) => {
    const { role = 'client', ttl, description = '', 'node-pool': pool = '' } = flags;
    if (role !== 'client' && role !== 'server') throw new UsageError(`-role must be client or server, got ${role}`);
    if (ttl !== undefined) positiveDuration('-ttl', ttl);
    // The secret cannot be read again, so a conflict of the flags must come first.
    if (flags.json === true) formatted(flags, null);
    const { 'node-class': nodeClass, datacenter } = flags;
    const fixed = { ...(nodeClass && { NodeClass: nodeClass }), ...(datacenter && { Datacenter: datacenter }) };
    const token = await send('creating join token', () =>
      createCommandClient({ flags, io }).post(
        '/v1/join-tokens',
        {},
        { Role: role, NodePool: pool, TTL: ttl ?? '', Description: description, ...fixed },
      ),
    );
    const command = `steppe join ${shellWord(token.Address)} ${shellWord(token.Token)}`;
    const output = formatted(flags, { ...token, Command: command });
    if (output === undefined) {
      const warning = role === 'server' ? ' Whoever has it can read all secrets of the region.' : '';
      io.writeError(`Join token ${token.ID} expires at ${formatTime(token.ExpirationTime)}.${warning}\n`);
      io.writeError(`Run this on each new ${role}:\n\n`);
    }
    io.writeOut(output ?? `${command}\n`);
    if (output === undefined && role === 'client' && token.OuterAddress !== undefined)
      io.writeError(
        `\nOutside the network of the servers, use the address ${shellWord(token.OuterAddress)} instead.\n`,
      );
    return 0;
  },
});

const MAX_NAMES = 5;

const abbreviate = (names: readonly string[]): string =>
  names.slice(0, MAX_NAMES).join(',') + (names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : '');

export const joinTokenList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the join tokens and the nodes that they admitted, until a week after they expire. Only a management token sees those for servers.',
  run: async ({ flags, io }) => {
    const tokens = await send('listing join tokens', () => createCommandClient({ flags, io }).get('/v1/join-tokens'));
    const rows = tokens.map((each) => [
      each.ID,
      each.Role,
      each.NodePool,
      each.NodeClass ?? '',
      each.Datacenter ?? '',
      each.Status,
      formatTime(each.ExpirationTime),
      abbreviate(each.Nodes ?? []),
      each.Description,
    ]);
    const table = formatColumns([
      ['ID', 'Role', 'Node Pool', 'Class', 'DC', 'Status', 'Expires', 'Nodes', 'Description'],
      ...rows,
    ]);
    io.writeOut(formatted(flags, tokens) ?? `${tokens.length === 0 ? 'No join tokens found' : table}\n`);
    return 0;
  },
});

const KEPT_CERTIFICATES =
  'Machines that have used it keep their certificates, and can still register nodes unless server.client_introduction.enforcement is "strict". To shut out a client, run "steppe node evict"; for a server, rotate the CA.';

export const joinTokenRevoke = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<id or token>',
  help: 'Revokes a join token. Servers that have joined with it stay in the region, and so do nodes that have registered.',
  run: async ({ flags, args, io }) => {
    const given = requireArgument(args, '<id or token>');
    // Anything longer may contain the secret, which must not reach the logs as part of a URL.
    const id = given.length <= 12 ? given : parseJoinToken(given).id;
    await send('revoking join token', () => createCommandClient({ flags, io }).delete('/v1/join-token/{id}', { id }));
    io.writeOut(`Revoked join token ${id}\n`);
    io.writeError(`${KEPT_CERTIFICATES}\n`);
    return 0;
  },
});
