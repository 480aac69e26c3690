import { sendSteppeOnly } from '@steppe/api/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatTime } from '../format/time.js';
import { resolveNodeId } from '../node/node-lookup.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';

export const tlsCertRenew = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    'node-id': { kind: 'string', value: 'node id or prefix', usage: 'the client node with this ID or prefix' },
    'server-id': { kind: 'string', value: 'member name', usage: 'the server with this name or ID, or leader' },
  },
  takes: '',
  help: 'Makes an agent with tls.auto_renew renew its certificate now. A client also gets the CAs of its server.',
  run: async ({ flags, io }) => {
    const { 'node-id': node, 'server-id': server } = flags;
    if (node !== undefined && server !== undefined) throw new UsageError('Give either -node-id or -server-id');
    if (node === '' || server === '') throw new UsageError('-node-id and -server-id must not be empty');
    const client = createCommandClient({ flags, io });
    const query = {
      ...(node === undefined ? {} : { node_id: await resolveNodeId(client, node) }),
      ...(server === undefined ? {} : { server_id: server }),
    };
    const { ExpirationTime: expires } = await withErrorPrefix('Error renewing certificate: ', () =>
      sendSteppeOnly('renewal', () => client.put('/v1/agent/tls/renew', query)),
    );
    io.writeOut(`Certificate renewed; it expires at ${formatTime(expires)}\n`);
    return 0;
  },
});
