import type { Clock } from '@steppe/runtime';
import { GrpcError, GrpcStatus, unavailable } from '@steppe/runtime/grpc/internal';
import { chooseProxy, clientTls, openHttpRequest } from '@steppe/runtime/http/internal';
import { peerTimers, raceDeadline, sharedLookup, withDeadline } from '@steppe/runtime/internal';
import { errorMessage, type Secret } from '@steppe/values';
import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';

/** The environment variables from which the proxy settings are read. */
export type ProxyEnvironment = Readonly<Record<string, string | undefined>>;

/** PEM strings. */
export interface ClientTls {
  /** Certificate authority of the servers; default: those of the system. */
  readonly ca?: string;
  readonly certificate?: string;
  readonly key?: Secret;
}

export interface SocketOptions {
  /** `host:port`, IPv6 in brackets, or `unix:` and the path of a socket. */
  readonly address: string;
  /** Absent for an unencrypted connection. */
  readonly tls: ClientTls | undefined;
  readonly environment: ProxyEnvironment;
  /** Timeout of each step in milliseconds: connecting, passing the proxy, the TLS handshake. */
  readonly stepMs: number;
}

/** Connects to an HTTP/2 server, through a proxy if the environment names one. @throws GrpcError */
export async function openSocket(options: SocketOptions, clock: Clock): Promise<Socket> {
  const { address, tls, environment, stepMs } = options;
  if (address.startsWith(UNIX)) return openUnixSocket(address.slice(UNIX.length), stepMs, clock);
  const [, host = '', port = ''] = /^\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
  let socket: Socket | undefined;
  try {
    // As with etcd's own client, `HTTPS_PROXY` also applies to connections without TLS.
    const proxy = chooseProxy(new URL(`https://${address.replace(ZONE, '')}`), environment, ['http']);
    if (proxy === undefined) {
      socket = connectTcp({ host, port: Number(port), lookup: sharedLookup });
      await step(socket, 'connect', stepMs, clock);
    } else socket = await connectThroughProxy(proxy, address, stepMs, clock);
    socket.setNoDelay(true);
    if (tls !== undefined) {
      socket = connectTls({ socket, ...contextOf(tls), ...(isIP(host) === 0 ? { servername: host } : { host }) });
      await step(socket, 'secureConnect', stepMs, clock);
    }
    return socket;
  } catch (error) {
    socket?.destroy();
    throw unavailable(error);
  }
}

const UNIX = 'unix:';
/** Matches the interface name in a link-local address, which a URL cannot contain. */
const ZONE = /%[\w.-]{1,64}/;

async function openUnixSocket(path: string, stepMs: number, clock: Clock): Promise<Socket> {
  const socket = connectTcp({ path });
  try {
    await step(socket, 'connect', stepMs, clock);
    return socket;
  } catch (error) {
    socket.destroy();
    throw unavailable(error);
  }
}

const contextOf = ({ ca, certificate, key }: ClientTls) => ({
  ...clientTls({ ca, cert: certificate, key: key?.reveal() }),
  ALPNProtocols: ['h2'],
});

function step(socket: Socket, event: 'connect' | 'secureConnect', stepMs: number, clock: Clock): Promise<void> {
  return raceDeadline(
    { clock: peerTimers(clock), timeoutMs: stepMs, reason: () => silent(stepMs) },
    () =>
      new Promise<void>((resolve, reject) => {
        socket.once(event, resolve);
        // Never removed: an `error` event without a listener would crash the process.
        socket.on('error', reject);
        socket.once('close', () => reject(new Error('the connection was closed')));
      }),
  );
}

/** Connects to `address` through a proxy. */
async function connectThroughProxy(proxy: URL, address: string, stepMs: number, clock: Clock): Promise<Socket> {
  const user = `${decodeURIComponent(proxy.username)}:${decodeURIComponent(proxy.password)}`;
  const credentials = user === ':' ? {} : { 'proxy-authorization': `Basic ${Buffer.from(user).toString('base64')}` };
  const request = {
    host: proxy.hostname.replace(/^\[|\]$/g, ''),
    port: proxy.port === '' ? 80 : proxy.port,
    method: 'CONNECT',
    path: address,
    headers: { host: address, ...credentials },
  };
  const deadline = { clock: peerTimers(clock), timeoutMs: stepMs, reason: () => silent(stepMs) };
  try {
    const { statusCode, socket } = await withDeadline(deadline, (signal) => openHttpRequest({ ...request, signal }));
    if (statusCode === 200) return socket.on('error', () => undefined);
    socket.destroy();
    throw new Error(`refused with HTTP status ${statusCode}`);
  } catch (error) {
    throw new Error(`proxy ${proxy.host}: ${errorMessage(error)}`, { cause: error });
  }
}

const silent = (ms: number): GrpcError =>
  new GrpcError(GrpcStatus.deadlineExceeded, `no response for ${Math.round(ms)} ms while connecting`);
