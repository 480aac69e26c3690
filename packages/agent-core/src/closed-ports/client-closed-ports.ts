import type { ClientRuntime } from '@steppe/client';
import { AddressWatch } from '@steppe/client/internal';
import type { RpcClient } from '@steppe/rpc';
import type { Clock, Logger, Startable } from '@steppe/runtime';
import { reservedName } from '@steppe/values/internal';
import { addressReader } from '../client/read-addresses.js';
import type { ClosedPorts } from './closed-ports.js';

interface ClientClosedPortsDeps {
  readonly ports: Pick<ClosedPorts, 'isEnabled' | 'setRegion'>;
  readonly client: Pick<ClientRuntime, 'nodeId' | 'nodeSecret' | 'servers'>;
  readonly rpc: RpcClient;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Keeps the closed port of a client agent open to the addresses that its servers list. */
export function clientClosedPorts({ ports, client, rpc, ...deps }: ClientClosedPortsDeps): Startable {
  const read = addressReader(rpc, 'closed');
  const watch = new AddressWatch({
    ...deps,
    read: (server, version, signal) =>
      read(server, { id: client.nodeId, secret: client.nodeSecret }, version, { signal }),
    servers: () => client.servers(),
    onChange: (addresses) => ports.setRegion(addresses),
  });
  return {
    name: reservedName('closed-ports-addresses'),
    // The query needs the node's ID, which is known by this phase.
    phase: 'listen',
    start: async () => {
      if (ports.isEnabled) watch.start();
    },
    stop: () => watch.stop(),
  };
}
