import { goQuote } from '@steppe/domain';
import type { FlagTable } from '@steppe/config';
import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { formatColumns } from '../format/columns.js';
import { explained } from '../shared/error-prefix.js';

export const raftListPeers = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    stale: { kind: 'bool', usage: 'let any server answer, even if there is no leader' },
  },
  takes: '',
  help: 'Lists the servers that share the state of the region.',
  run: async ({ flags, io }) => {
    const query = flags.stale === true ? { stale: true } : {};
    const { Servers } = await explained('Failed to retrieve raft configuration: ', () =>
      clientOf({ flags, io }).get('/v1/operator/raft/configuration', query),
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
  help: 'Removes a server that no longer exists from the storage of the region. Servers that stop for good are removed without it.',
  run: async ({ flags, io }) => {
    const id = flags['peer-id'] ?? '';
    if (id === '') throw new Error('Missing peer id required');
    await explained('Error removing peer: ', () => clientOf({ flags, io }).delete('/v1/operator/raft/peer', { id }));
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
  help: 'Lets another server lead the region, for example before this one is updated. Waits until that server leads.',
  run: async ({ flags, io }) => {
    const [id, address] = [flags['peer-id'] ?? '', flags['peer-address'] ?? ''];
    await explained('Error transferring leadership to peer: ', async () => {
      if (id !== '' && address !== '') throw new Error('cannot give both an address and id');
      if (id === '' && address === '') throw new Error('an address or id is required for the destination peer');
      const query = id === '' ? { address } : { id };
      await clientOf({ flags, io }).put('/v1/operator/raft/transfer-leadership', query);
    });
    const chosen = id === '' ? `address ${goQuote(address)}` : `id ${goQuote(id)}`;
    io.writeOut(`Transferred leadership to peer with ${chosen}\n`);
    return 0;
  },
});
