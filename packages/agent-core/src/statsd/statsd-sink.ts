import { lookUpHost, sharedLookup } from '@steppe/runtime/internal';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { StatsdTarget } from '@steppe/config/internal';
import type { Clock, MetricPoint, MetricSink } from '@steppe/runtime';
import { dogStatsd, packetsOf, plainStatsd, type Dialect } from './statsd-lines.js';

/** UDP does not notice that a name has moved to another address. */
const RESOLVE_AGAIN_MS = 60_000;

interface StatsdConnection {
  /** Resolves when the kernel has taken the packet. */
  send(packet: string): Promise<void>;
  close(): void;
}

interface Socket {
  readonly events: NodeJS.EventEmitter;
  readonly send: (packet: string, done: (error?: Error | null) => void) => void;
  readonly close: () => void;
}

/** Sends metrics to a server of StatsD, Statsite or DogStatsD. It connects again after a failure. */
export class StatsdSink implements Omit<MetricSink, 'name'> {
  readonly #target: StatsdTarget;
  readonly #dialect: Dialect;
  readonly #clock: Clock;
  #connection: StatsdConnection | undefined;
  #expiresAtMs = Infinity;

  constructor(target: StatsdTarget, datadogTags: readonly string[], { clock }: { readonly clock: Clock }) {
    this.#target = target;
    this.#dialect = target.key === 'datadog_address' ? dogStatsd(datadogTags) : plainStatsd;
    this.#clock = clock;
  }

  async write(points: readonly MetricPoint[], { signal }: { readonly signal: AbortSignal }): Promise<void> {
    if (this.#clock.monotonic() >= this.#expiresAtMs) this.close();
    if (this.#connection === undefined) {
      this.#connection = await connectStatsd(this.#target, signal);
      if (this.#target.protocol === 'udp') this.#expiresAtMs = this.#clock.monotonic() + RESOLVE_AGAIN_MS;
    }
    const connection = this.#connection;
    const disconnect = (): void => (this.#connection === connection ? this.close() : undefined);
    signal.addEventListener('abort', disconnect);
    try {
      for (const packet of packetsOf(points, this.#dialect)) await connection.send(packet);
    } catch (error) {
      disconnect();
      throw error;
    } finally {
      signal.removeEventListener('abort', disconnect);
    }
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }
}

async function openUdpSocket({ host, port }: StatsdTarget): Promise<Socket> {
  // UDP cannot try both families, and most StatsD servers listen only on IPv4.
  const addresses = await lookUpHost(host);
  const { address = host, family = 4 } = addresses.find((each) => each.family === 4) ?? addresses[0] ?? {};
  const socket = createSocket(family === 4 ? 'udp4' : 'udp6');
  socket.connect(port, address);
  return { events: socket, send: (packet, done) => socket.send(packet, done), close: () => socket.close() };
}

function tcpSocket({ host, port }: StatsdTarget): Socket {
  const socket = connect({ host, port, lookup: sharedLookup }).resume();
  return { events: socket, send: (packet, done) => socket.write(packet, done), close: () => socket.destroy() };
}

async function connectStatsd(target: StatsdTarget, signal: AbortSignal): Promise<StatsdConnection> {
  const { events, send, close } = target.protocol === 'udp' ? await openUdpSocket(target) : tcpSocket(target);
  // Errors arrive between writes, too.
  let failure: Error | undefined;
  events.on('error', (error: Error) => (failure = error));
  try {
    await once(events, 'connect', { signal });
  } catch (error) {
    close();
    throw error;
  }
  return {
    send: (packet) =>
      new Promise((resolve, reject) => {
        if (failure === undefined) send(packet, (error) => (error ? reject(error) : resolve()));
        else reject(failure);
      }),
    close,
  };
}
