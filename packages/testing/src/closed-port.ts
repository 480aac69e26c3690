import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { ownLoopbackHost } from './loopback-host.js';

/**
 * Returns a loopback address with a port at which every connection is refused. A client socket of this process occupies the port
 * until the process ends, so that no other program can listen there.
 */
export async function closedPort(): Promise<string> {
  const host = ownLoopbackHost();
  const server = createServer((socket) => void socket.unref());
  await once(server.listen(0, host).unref(), 'listening');
  const client = connect({ host, port: (server.address() as AddressInfo).port });
  await once(client, 'connect');
  client.unref();
  return `${client.localAddress}:${client.localPort}`;
}
