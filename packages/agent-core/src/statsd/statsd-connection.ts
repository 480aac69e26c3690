import type { StatsdTarget } from '@steppe/config/internal';
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect } from 'node:net';

export interface StatsdConnection {
  /** Resolves when the kernel has taken the packet. */
  send(packet: string): Promise<void>;
  close(): void;
}

interface Socket {
  readonly events: NodeJS.EventEmitter;
  readonly send: (packet: string, done: (error?: Error | null) => void) => void;
  readonly close: () => void;
}

async function openUdpSocket({ host, port }: StatsdTarget): Promise<Socket> {
  // UDP cannot try both families, and most StatsD servers listen only on IPv4.
  const addresses = await lookup(host, { all: true });
  const { address = host, family = 4 } = addresses.find((each) => each.family === 4) ?? addresses[0] ?? {};
  const socket = createSocket(family === 4 ? 'udp4' : 'udp6');
  socket.connect(port, address);
  return { events: socket, send: (packet, done) => socket.send(packet, done), close: () => socket.close() };
}

function tcpSocket({ host, port }: StatsdTarget): Socket {
  const socket = connect({ host, port }).resume();
  return { events: socket, send: (packet, done) => socket.write(packet, done), close: () => socket.destroy() };
}

export async function connectStatsd(target: StatsdTarget, signal: AbortSignal): Promise<StatsdConnection> {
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
