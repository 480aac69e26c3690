import type { Clock, Logger } from '@steppe/runtime';
import { FairQuota } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { RemoteInfo, Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { MAX_QUERY_BYTES, type Protocol } from './messages.js';
import { serveConnection } from './tcp-connection.js';
import { isWildcard, UdpSockets } from './udp-sockets.js';

/** At a limit, the longest idle connection of the client with the most is closed. */
const CONNECTIONS = { total: 256, perOwner: 64 };
/** Queries that wait for the servers or a recursor, and replies that wait for the network. Further ones are dropped. */
const MAX_PENDING_DATAGRAMS = 2_048;
const MAX_PENDING_PER_CLIENT = 1_024;

export interface Client {
  readonly address: string;
  readonly protocol: Protocol;
  /** The address that the client has asked. */
  readonly serverAddress?: string;
}

export interface ListenerDeps {
  /** @returns `undefined` for no reply */
  readonly respond: (message: Buffer, client: Client) => Promise<Buffer | undefined>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** One address and port, over UDP and TCP. */
export class Listener {
  readonly #deps: ListenerDeps;
  readonly #udp: UdpSockets;
  readonly #tcp: Server;
  readonly #connections = new Set<Socket>();
  readonly #quota = new FairQuota(CONNECTIONS);
  readonly #pendingByClient = new Map<string, number>();
  #pending = 0;
  #isClosed = false;

  private constructor(host: string, deps: ListenerDeps) {
    this.#deps = deps;
    this.#udp = new UdpSockets(host, { ...deps, receive: (...datagram) => void this.#receive(...datagram) });
    this.#tcp = createServer({ allowHalfOpen: true }, (socket) =>
      this.#serve(socket, isWildcard(host) ? unmapped(socket.localAddress) : host),
    );
    // Errors of single connections, such as EMFILE, must not end the agent.
    this.#tcp.on('error', (error: Error) => this.#note(error));
  }

  /** Rejects with the system's error if a port cannot be opened. */
  static async open(
    { host, port }: { readonly host: string; readonly port: number },
    deps: ListenerDeps,
  ): Promise<Listener> {
    const listener = new Listener(host, deps);
    try {
      await once(listener.#tcp.listen({ host, port }), 'listening');
      await listener.#udp.open(listener.port);
      return listener;
    } catch (error) {
      await listener.close();
      throw error;
    }
  }

  get port(): number {
    const address = this.#tcp.address();
    return typeof address === 'object' ? (address?.port ?? 0) : 0;
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const socket of this.#connections) socket.destroy();
    await Promise.all([new Promise((resolve) => void this.#tcp.close(resolve)), this.#udp.close()]);
  }

  async #receive(
    message: Buffer,
    { address, port }: RemoteInfo,
    socket: UdpSocket,
    serverAddress: string,
  ): Promise<void> {
    const isBusy = this.#pending + socket.getSendQueueCount() >= MAX_PENDING_DATAGRAMS;
    const isGreedy = (this.#pendingByClient.get(address) ?? 0) >= MAX_PENDING_PER_CLIENT;
    if (isBusy || isGreedy || message.length > MAX_QUERY_BYTES) return;
    this.#countPending(address, 1);
    try {
      const reply = await this.#deps.respond(message, { address, protocol: 'udp', serverAddress });
      if (reply !== undefined && !this.#isClosed) socket.send(reply, port, address);
    } catch (error) {
      this.#note(error);
    } finally {
      this.#countPending(address, -1);
    }
  }

  #serve(socket: Socket, serverAddress: string): void {
    const client: Client = { address: unmapped(socket.remoteAddress), protocol: 'tcp', serverAddress };
    const share = this.#quota.open(client.address, () => socket.destroy());
    this.#connections.add(socket);
    share.resize(1);
    socket.on('close', () => {
      share.release();
      this.#connections.delete(socket);
    });
    const respond = (message: Buffer): Promise<Buffer | undefined> => {
      // Marks the connection as recently used.
      share.resize(1);
      return this.#deps.respond(message, client);
    };
    serveConnection(socket, { respond, clock: this.#deps.clock, onError: (error) => this.#note(error) });
  }

  #countPending(address: string, change: number): void {
    const count = (this.#pendingByClient.get(address) ?? 0) + change;
    if (count === 0) this.#pendingByClient.delete(address);
    else this.#pendingByClient.set(address, count);
    this.#pending += change;
  }

  #note(error: unknown): void {
    this.#deps.logger.debug('DNS exchange failed', { error: errorMessage(error) });
  }
}

/** A socket on `::` reports IPv4 addresses in the form of IPv6. */
const unmapped = (address = ''): string => (address.includes('.') ? address.replace('::ffff:', '') : address);
