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
/**
 * The flow-control window for all replies of a session. Node.js grants more when data arrives, so a stalled stream
 * blocks no others.
 */
const REPLY_WINDOW_BYTES = 8 * STREAM_WINDOW_BYTES;
/**
 * The flow-control window for all requests of a session. Node.js does not read while it waits to write, so two sides
 * that both fill their TCP buffers would deadlock. This window fits into the default buffers, so the caller keeps
 * reading.
 */
const REQUEST_WINDOW_BYTES = 256 * 1024;
/** On a link with high latency, the window grows to carry this rate. The TCP buffers grow with it. */
const REQUEST_BYTES_PER_MS = 25_000;
/** Larger DATA frames than the default of 16 KiB make bulk streams faster, and hardly affect interleaving. */
const MAX_FRAME_BYTES = 64 * 1024;
/** A call has five short headers. */
const MAX_HEADER_BYTES = 4_096;
/**
 * The memory limit of a session in megabytes, set so high that it is never reached. Above the limit, Node.js refuses
 * every new stream. It counts our own unsent data, and counts that of a reset stream for ever. The windows and the
 * limits on calls bound what a peer can make us hold.
 */
const SESSION_MEMORY_MB = 2 ** 32 - 1;

/**
 * On every HTTP/2 connection, one side is the server, which answers, and the other is the client, which calls. Two
 * sessions cannot share a socket, so the roles are determined for each connection in the handshake.
 */
export function openCallingSession(socket: Socket): ClientHttp2Session {
  const session = connect('http://peer', { createConnection: () => socket, ...sessionOptions({ enablePush: false }) });
  widenWindow(session, REPLY_WINDOW_BYTES);
  return session;
}

export function openServingSession(socket: Socket, maxConcurrentStreams: number): ServerHttp2Session {
  const session = performServerHandshake(socket, sessionOptions({ maxConcurrentStreams }));
  widenWindow(session, REQUEST_WINDOW_BYTES);
  return session;
}

/**
 * Returns a function that sizes the request window of a serving session from its round-trip times. The shortest time
 * counts, because load lengthens the others.
 */
export function fitRequestWindow(session: ServerHttp2Session): (roundTripMs: number) => void {
  let shortestMs = Number.POSITIVE_INFINITY;
  return (roundTripMs) => {
    if (roundTripMs >= shortestMs || session.destroyed) return;
    shortestMs = roundTripMs;
    const bytes = Math.round(roundTripMs * REQUEST_BYTES_PER_MS);
    session.setLocalWindowSize(Math.min(REPLY_WINDOW_BYTES, Math.max(REQUEST_WINDOW_BYTES, bytes)));
  };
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

function widenWindow(session: ClientHttp2Session | ServerHttp2Session, bytes: number): void {
  const widen = (): void => session.setLocalWindowSize(bytes);
  if (session.connecting) session.once('connect', widen);
  else widen();
}
