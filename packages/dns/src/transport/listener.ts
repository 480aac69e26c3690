import type { Clock, Logger } from '@steppe/runtime';
import { FairQuota } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { RemoteInfo, Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { framed, readMessages } from './framing.js';
import type { Protocol } from './messages.js';
import { UdpSockets } from './udp-sockets.js';

const MAX_QUERY_BYTES = 4_096;
/** For a client to send a whole query and take its reply. */
const EXCHANGE_MS = 10_000;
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
    this.#tcp = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => void this.#serve(socket));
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

  async #serve(socket: Socket): Promise<void> {
    const { clock, respond } = this.#deps;
    const address = unmapped(socket.remoteAddress);
    const serverAddress = unmapped(socket.localAddress);
    socket.on('error', () => socket.destroy());
    this.#connections.add(socket);
    const share = this.#quota.open(address, () => socket.destroy());
    share.resize(1);
    let deadline = clock.setTimer(EXCHANGE_MS, () => socket.destroy());
    try {
      for await (const message of readMessages(socket, MAX_QUERY_BYTES)) {
        const reply = await respond(message, { address, protocol: 'tcp', serverAddress });
        if (reply === undefined || socket.destroyed) break;
        await new Promise((resolve) => void socket.write(framed(reply), resolve));
        deadline.cancel();
        deadline = clock.setTimer(EXCHANGE_MS, () => socket.destroy());
        // Marks the connection as recently used.
        share.resize(1);
        // A client that sends many queries at once must not hold the event loop.
        await nextTurn();
      }
    } catch (error) {
      this.#note(error);
    } finally {
      deadline.cancel();
      share.release();
      this.#connections.delete(socket);
      socket.destroy();
    }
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
