import type { RequestOptions } from 'node:https';
import type { Socket } from 'node:net';
import type { MessageSocket } from '../transport.js';
import { readMessages } from '../web-socket-messages.js';
import type { Target } from './target.js';

/**
 * Opens a WebSocket, which keeps the process alive only while a read or a write waits for it.
 * @param options - the options of an HTTP request to the agent, including its path
 */
export async function openWebSocket(
  { isSecure, isSocket, options: { host, port, socketPath } }: Target,
  { path, host: _host, port: _port, socketPath: _socketPath, ...options }: RequestOptions,
  signal: AbortSignal | undefined,
): Promise<MessageSocket> {
  // Loaded on demand, because few commands need it.
  const { WebSocket } = await import('#ws');
  const name = host?.includes(':') === true ? `[${host}]` : host;
  const authority = `${name}${(port ?? '') === '' ? '' : `:${port}`}`;
  const url = isSocket ? `ws+unix:${socketPath}:${path}` : `${isSecure ? 'wss' : 'ws'}://${authority}${path}`;
  signal?.throwIfAborted();
  const socket = new WebSocket(url, { ...options, perMessageDeflate: false });
  const close = (): void => socket.terminate();
  signal?.addEventListener('abort', close, { once: true });
  socket.once('close', () => signal?.removeEventListener('abort', close));
  let connection: Socket | undefined;
  socket.once('upgrade', (response) => (connection = response.socket));
  const messages = readMessages({
    addEventListener: socket.addEventListener.bind(socket) as never,
    pause: () => {
      socket.pause();
      connection?.unref();
    },
    resume: () => {
      socket.resume();
      connection?.ref();
    },
  });
  await messages.opened;
  connection?.unref();
  return {
    send: (message) => new Promise((resolve) => socket.send(JSON.stringify(message), () => resolve())),
    messages: messages.read,
    close,
  };
}
