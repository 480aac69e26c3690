import type { Clock } from '@steppe/runtime';
import { FairQuota, peerTimers } from '@steppe/runtime/internal';
import type { Socket } from 'node:net';

/** A server opens about ten tunnels to each of the others. */
const LIMITS = { total: 1_024, perOwner: 128 };
const TIMEOUT_MS = 10_000;

/** Limits the number and the lifetime of connections whose peers are not authenticated yet. */
export class PendingHandshakes {
  readonly #quota = new FairQuota(LIMITS);
  /** By the addresses of the connection, which a TLS socket shares with the TCP socket below it. */
  readonly #releases = new Map<string, () => void>();
  readonly #clock: Clock;
  readonly #onRefused: (reason: string, address: string) => void;

  constructor(clock: Clock, onRefused: (reason: string, address: string) => void) {
    this.#clock = clock;
    this.#onRefused = onRefused;
  }

  add(socket: Socket): void {
    const { remoteAddress = '' } = socket;
    const key = connectionKey(socket);
    const refuse = (reason: string): void => {
      this.#onRefused(reason, remoteAddress);
      socket.destroy();
    };
    const share = this.#quota.open(remoteAddress, (limit) => refuse(`${limit} handshakes are open`));
    const timer = peerTimers(this.#clock).setTimer(TIMEOUT_MS, () =>
      refuse(`the handshake took longer than ${TIMEOUT_MS} ms`),
    );
    const release = (): void => {
      timer.cancel();
      share.release();
      if (this.#releases.get(key) === release) this.#releases.delete(key);
    };
    this.#releases.set(key, release);
    socket.once('close', release);
    share.resize(1);
  }

  /** Exempts an authenticated connection from the limits. */
  complete(socket: Socket): void {
    this.#releases.get(connectionKey(socket))?.();
  }
}

const connectionKey = ({ localAddress, localPort, remoteAddress, remotePort }: Socket): string =>
  [localAddress, localPort, remoteAddress, remotePort].join();
