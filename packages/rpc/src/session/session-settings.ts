import {
  connect,
  performServerHandshake,
  type ClientHttp2Session,
  type ServerHttp2Session,
  type SessionOptions,
  type Settings,
} from 'node:http2';
import type { Socket } from 'node:net';

/** Flow-control window of one stream in bytes, which limits the memory that a stalled reader can use. */
export const STREAM_WINDOW_BYTES = 1024 * 1024;
/** Window of a whole session. Node.js grants more when data arrives, so a stalled stream does not block others. */
const SESSION_WINDOW_BYTES = 8 * STREAM_WINDOW_BYTES;
/** Larger DATA frames than the default of 16 KiB make bulk streams faster, and hardly affect interleaving. */
const MAX_FRAME_BYTES = 64 * 1024;
/** A call has five short headers. */
const MAX_HEADER_BYTES = 4_096;
/** In megabytes. Node.js refuses new streams if a session uses more. */
const SESSION_MEMORY_MB = 64;

/**
 * On every HTTP/2 connection, one side is the server, which answers, and the other is the client, which calls. Two
 * sessions cannot share a socket, so the roles are determined for each connection in the handshake.
 */
export function openCallingSession(socket: Socket): ClientHttp2Session {
  const session = connect('http://peer', { createConnection: () => socket, ...sessionOptions({ enablePush: false }) });
  widenWindow(session);
  return session;
}

export function openServingSession(socket: Socket, maxConcurrentStreams: number): ServerHttp2Session {
  const session = performServerHandshake(socket, sessionOptions({ maxConcurrentStreams }));
  widenWindow(session);
  return session;
}

const sessionOptions = (settings: Settings): SessionOptions => ({
  maxSessionMemory: SESSION_MEMORY_MB,
  settings: {
    initialWindowSize: STREAM_WINDOW_BYTES,
    maxFrameSize: MAX_FRAME_BYTES,
    maxHeaderListSize: MAX_HEADER_BYTES,
    ...settings,
  },
});

function widenWindow(session: ClientHttp2Session | ServerHttp2Session): void {
  const widen = (): void => session.setLocalWindowSize(SESSION_WINDOW_BYTES);
  if (session.connecting) session.once('connect', widen);
  else widen();
}
