import type { Socket } from 'node:net';

interface SocketInternals extends Socket {
  readonly _parent?: Socket | null;
  readonly _handle?: { readonly writeQueueSize?: number } | null;
}

/** The underlying TCP socket of a TLS socket. */
export const rawSocket = (socket: SocketInternals): SocketInternals => socket._parent ?? socket;

/** A value that changes whenever the peer accepts data. Only the handle shows the progress within one large write. */
export const writeProgress = (socket: Socket): string =>
  `${socket.bytesWritten - socket.writableLength} ${rawSocket(socket)._handle?.writeQueueSize}`;
