import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';

export const raftListPeers = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    stale: { kind: 'bool', usage: 'let any server respond, even if there is no leader' },
  },
  takes: '',
  help: 'Lists the Raft peers of the region.',
  run: async ({ flags, io }) => {
    const query = flags.stale === true ? { stale: true } : {};
    const { Servers } = await withErrorPrefix('Failed to retrieve raft configuration: ', () =>
      createCommandClient({ flags, io }).get('/v1/operator/raft/configuration', query),
    );
    const rows = Servers.toSorted((a, b) => (a.Node < b.Node ? -1 : 1)).map((server) => [
      server.Node,
      server.ID,
      server.Address === '' ? '<none>' : server.Address,
      server.Leader ? 'leader' : 'follower',
      `${server.Voter}`,
      server.RaftProtocol,
    ]);
    io.writeOut(`${formatColumns([['Node', 'ID', 'Address', 'State', 'Voter', 'RaftProtocol'], ...rows])}\n`);
    return 0;
  },
});

const PEER_ID = {
  kind: 'string',
  value: 'server id',
  usage: 'ID of the server, as in operator raft list-peers',
} as const;

export const raftRemovePeer = defineCommand({
  flags: { ...CLIENT_FLAGS, 'peer-id': PEER_ID },
  takes: '',
  help: 'Removes a dead server from the peer set. Servers that leave gracefully are removed automatically.',
  run: async ({ flags, io }) => {
    const id = flags['peer-id'] ?? '';
    if (id === '') throw new Error('Missing peer id required');
    await withErrorPrefix('Error removing peer: ', () =>
      createCommandClient({ flags, io }).delete('/v1/operator/raft/peer', { id }),
    );
    io.writeOut(`Removed peer with id ${goQuote(id)}\n`);
    return 0;
  },
});

const TRANSFER_FLAGS = {
  ...CLIENT_FLAGS,
  'peer-id': PEER_ID,
  'peer-address': { kind: 'string', value: 'address', usage: 'RPC address of the server, instead of its ID' },
} as const satisfies FlagTable;

export const raftTransferLeadership = defineCommand({
  flags: TRANSFER_FLAGS,
  takes: '',
  help: 'Transfers leadership to another server, for example before upgrading the leader. Waits until the transfer is complete.',
  run: async ({ flags, io }) => {
    const [id, address] = [flags['peer-id'] ?? '', flags['peer-address'] ?? ''];
    await withErrorPrefix('Error transferring leadership to peer: ', async () => {
      if (id !== '' && address !== '') throw new Error('cannot give both an address and id');
      if (id === '' && address === '') throw new Error('an address or id is required for the destination peer');
      const query = id === '' ? { address } : { id };
      await createCommandClient({ flags, io }).put('/v1/operator/raft/transfer-leadership', query);
    });
    const chosen = id === '' ? `address ${goQuote(address)}` : `id ${goQuote(id)}`;
    io.writeOut(`Transferred leadership to peer with ${chosen}\n`);
    return 0;
  },
});
