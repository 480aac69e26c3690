import { ConnectionFailed } from '@steppe/api';
import { savedConnection } from '@steppe/setup';
import { formatEndpoint, parseEndpoint } from '@steppe/setup/internal';
import { isPrivateAddress } from '@steppe/values/internal';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, isIP } from 'node:net';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient, isAddressGiven } from '../shared/command.js';

export interface Tunnel {
  /** The value for `ssh -o` that opens the tunnel. */
  readonly option: string;
  /** The command's I/O, with an environment whose connection leads through the tunnel. */
  readonly io: CliIo;
}

/**
 * Plans an SSH tunnel to a server in a private network. It leads through the new machine, which must reach that server
 * anyway. TLS ends at the server, so the machine cannot read the token.
 * @returns `undefined` if no tunnel is needed or possible
 */
export async function planTunnel(io: CliIo): Promise<Tunnel | undefined> {
  const source = { flags: {}, io };
  const saved = isAddressGiven(source) ? undefined : savedConnection(io.environment);
  // Only a connection with a list of servers verifies by TLS that a server of the region answers.
  const server = saved?.servers && parseEndpoint(saved.address);
  if (saved === undefined || !server || isIP(server.host) === 0 || !isPrivateAddress(server.host)) return undefined;
  const failure = await createCommandClient(source)
    .get('/v1/status/peers')
    .catch((error: unknown) => error);
  if (!(failure instanceof ConnectionFailed)) return undefined;
  io.writeOut(`This workstation cannot reach ${saved.address}. Trying it through the machine.\n`);
  const local = `127.0.0.1:${await findFreePort()}`;
  const { tlsServerName, token, caCert } = saved;
  const connection = { address: `https://${local}`, tlsServerName, token, ca: readFileSync(caCert, 'utf8') };
  const environment = { ...io.environment, STEPPE_CONNECTION: JSON.stringify(connection) };
  return { option: `LocalForward=${local} ${formatEndpoint(server)}`, io: { ...io, environment } };
}

async function findFreePort(): Promise<number> {
  const listener = createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const address = listener.address();
  await once(listener.close(), 'close');
  return typeof address === 'string' ? 0 : (address?.port ?? 0);
}
