import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { resolveNodeId } from './node-lookup.js';

/** The claims of the JWT standard, which are shown first. */
const REGISTERED = new Set(['aud', 'exp', 'iat', 'jti', 'nbf', 'sub']);
const TIMES = new Set(['exp', 'iat', 'nbf']);

export const nodeIdentityGet = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '<node id or prefix>',
  help: 'Shows the claims of the identity that the servers have signed for a node.',
  run: async ({ flags, args, io }) => {
    const given = onlyNode(args);
    const client = createCommandClient({ flags, io });
    const id = await resolveNodeId(client, given);
    const { Claims } = await withErrorPrefix('Error requesting node identity: ', () =>
      client.get('/v1/client/identity', { node_id: id }),
    );
    const rank = (key: string): string => `${REGISTERED.has(key) ? 0 : 1}${key}`;
    const rows = Object.entries(Claims)
      .toSorted(([a], [b]) => (rank(a) < rank(b) ? -1 : 1))
      .map(([key, value]) => [key, claimText(key, value)]);
    io.writeOut(formatted(flags, Claims) ?? `${formatColumns([['Claim Key', 'Claim Value'], ...rows])}\n`);
    return 0;
  },
});

export const nodeIdentityRenew = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<node id or prefix>',
  help: 'Makes a node ask the servers for a new identity. Does not wait for it.',
  run: async ({ flags, args, io }) => {
    const given = onlyNode(args);
    const client = createCommandClient({ flags, io });
    const id = await resolveNodeId(client, given);
    await withErrorPrefix('Error requesting node identity renewal: ', () =>
      client.put('/v1/client/identity/renew', { node_id: id }, { NodeID: id }),
    );
    return 0;
  },
});

function onlyNode([node = '', ...others]: readonly string[]): string {
  if (node === '' || others.length > 0) throw new UsageError('This command takes one argument: <node_id>');
  return node;
}

function claimText(key: string, value: string | number): string {
  const time = new Date(TIMES.has(key) ? Number(value) * 1_000 : Number.NaN);
  if (!Number.isNaN(time.getTime())) return time.toISOString().replace(/\.\d+Z$/, 'Z');
  return value === '' ? '<none>' : String(value);
}
