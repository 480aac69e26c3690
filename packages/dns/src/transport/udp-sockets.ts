import type { Clock, Logger, Timer } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { readMachineAddresses } from './machine-addresses.js';

const SCAN_MS = 2_000;
/** HAProxy asks for all targets of a service at once, and the default of macOS is too small for a large reply. */
const BUFFER_BYTES = 2 ** 20;

export const isWildcard = (host: string): boolean => !/[^0.:]/.test(host);

export interface UdpSocketsDeps {
  readonly receive: (message: Buffer, from: RemoteInfo, socket: Socket, serverAddress: string) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * The UDP sockets of a listener. A wildcard gets one for each address of the machine: a reply must come from the address
 * that was asked (RFC 2181, section 4.1), which Node.js does not report. A wildcard socket beside them would need
 * SO_REUSEADDR, with which any local user could take the port over.
 */
export class UdpSockets {
  readonly #host: string;
  readonly #deps: UdpSocketsDeps;
  readonly #sockets = new Map<string, Socket>();
  #timer: Timer | undefined;
  #scanning: Promise<void> | undefined;

  constructor(host: string, deps: UdpSocketsDeps) {
    this.#host = host;
    this.#deps = deps;
  }

  /** Rejects with the system's error if the port cannot be opened. */
  async open(port: number): Promise<void> {
    if (!isWildcard(this.#host)) return this.#bind(this.#host, port);
    await this.#scan(port);
    const { clock, logger } = this.#deps;
    this.#timer = clock.setTicker(SCAN_MS, () => {
      this.#scanning ??= this.#scan(port)
        .then(
          () => logger.faults?.set(this, undefined),
          (error: unknown) => logger.faults?.set(this, `DNS cannot serve a new address: ${errorMessage(error)}`),
        )
        .finally(() => (this.#scanning = undefined));
    });
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#scanning;
    await this.#closeExcept([]);
  }

  async #scan(port: number): Promise<void> {
    // As with TCP, `::` includes IPv4.
    const addresses = readMachineAddresses().filter((each) => this.#host.includes(':') || !each.includes(':'));
    await this.#closeExcept(addresses);
    const added = addresses.filter((address) => !this.#sockets.has(address));
    for (const result of await Promise.allSettled(added.map((address) => this.#bind(address, port)))) {
      // Other errors pass: the address may be gone again, or still be tentative.
      if (
        result.status === 'rejected' &&
        /EADDRINUSE|EACCES|EMFILE/.test(`${(result.reason as NodeJS.ErrnoException).code}`)
      )
        throw result.reason;
    }
  }

  async #bind(address: string, port: number): Promise<void> {
    const { receive, logger } = this.#deps;
    const socket = createSocket({
      type: address.includes(':') ? 'udp6' : 'udp4',
      recvBufferSize: BUFFER_BYTES,
      sendBufferSize: BUFFER_BYTES,
      // All hosts are IP addresses, and the default would defer each reply.
      lookup: (host, _, found) => found(null, host, isIP(host)),
    });
    socket.on('message', (message, from) => receive(message, from, socket, address));
    socket.on('error', (error) => logger.debug('DNS socket failed', { error: error.message }));
    const bound = once(socket, 'listening');
    try {
      socket.bind({ address, port });
      await bound;
      this.#sockets.set(address, socket);
    } catch (error) {
      socket.close();
      throw error;
    }
  }

  async #closeExcept(kept: readonly string[]): Promise<void> {
    for (const [address, socket] of this.#sockets) {
      if (kept.includes(address)) continue;
      this.#sockets.delete(address);
      await once(socket.close(), 'close');
    }
  }
}
