import { createSocket } from 'node:dgram';
import { connect, createServer, isIPv6 } from 'node:net';
import { systemCode } from '../errors.js';
import type { Endpoint } from '../plan/endpoint.js';

const CONNECT_TIMEOUT_MS = 5_000;

/** The code of the error with which listening on a port fails, if it does. */
export function listenError({ host, port }: Endpoint, protocol: 'tcp' | 'udp'): Promise<string | undefined> {
  return new Promise((resolve) => {
    const fail = (error: Error): void => resolve(systemCode(error) ?? error.message);
    if (protocol === 'tcp') {
      const server = createServer((socket) => socket.destroy()).once('error', fail);
      server.listen(port, host, () => server.close(() => resolve(undefined)));
      return;
    }
    const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
    socket.once('error', (error) => socket.close(() => fail(error)));
    socket.bind(port, host, () => socket.close(() => resolve(undefined)));
  });
}

/** Why no port of an address can be opened: usually, the machine does not have it. */
export async function findAddressProblem(address: string): Promise<string | undefined> {
  const code = await listenError({ host: address, port: 0 }, 'tcp');
  return code && `This machine cannot listen on ${address} (${code})`;
}

/** Opens a TCP connection, and closes it again. @returns the local address that it used, or the code of its error */
export function tryConnection(
  endpoint: Endpoint & { readonly localAddress?: string },
): Promise<{ readonly from?: string; readonly error?: string }> {
  return new Promise((resolve) => {
    const socket = connect({ ...endpoint, timeout: CONNECT_TIMEOUT_MS });
    const end = (result: Parameters<typeof resolve>[0]): void => {
      socket.destroy();
      resolve(result);
    };
    socket.once('connect', () => end({ from: socket.localAddress ?? '' }));
    socket.once('timeout', () => end({ error: 'ETIMEDOUT' }));
    socket.once('error', (error) => end({ error: systemCode(error) ?? error.message }));
  });
}
