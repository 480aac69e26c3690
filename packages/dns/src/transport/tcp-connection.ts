import type { Clock, Timer } from '@steppe/runtime';
import type { Socket } from 'node:net';
import { framed, MessageReader } from './framing.js';
import { MAX_QUERY_BYTES } from './messages.js';

/** For a client to send a whole query and take its reply. */
const EXCHANGE_MS = 10_000;

interface ConnectionDeps {
  /** @returns `undefined` to close the connection */
  readonly respond: (message: Buffer) => Promise<Buffer | undefined>;
  readonly onError: (error: unknown) => void;
  readonly clock: Clock;
}

/** Answers the queries of a connection, one at a time. It uses events, because iterating a socket costs more than a reply. */
export function serveConnection(socket: Socket, { respond, onError, clock }: ConnectionDeps): void {
  const reader = new MessageReader(MAX_QUERY_BYTES);
  let repliedMs = clock.monotonic();
  let deadline: Timer = clock.setTimer(EXCHANGE_MS, checkDeadline);
  let isBusy = false;
  let queries = 0;

  function checkDeadline(): void {
    const leftMs = repliedMs + EXCHANGE_MS - clock.monotonic();
    if (leftMs > 0) deadline = clock.setTimer(leftMs, checkDeadline);
    else socket.destroy();
  }

  function fail(error: unknown): void {
    onError(error);
    socket.destroy();
  }

  function answerNext(): void {
    if (socket.destroyed) return;
    try {
      const message = reader.take();
      isBusy = message !== undefined;
      if (message !== undefined) respond(message).then(send, fail);
      else if (socket.readableEnded) socket.destroy();
      else socket.resume();
    } catch (error) {
      fail(error);
    }
  }

  function send(reply: Buffer | undefined): void {
    queries += 1;
    // Nagle's algorithm never delays the first reply, which is usually the only one.
    if (queries === 2) socket.setNoDelay();
    if (reply === undefined || socket.destroyed) socket.destroy();
    else socket.write(framed(reply), finishExchange);
  }

  function finishExchange(): void {
    repliedMs = clock.monotonic();
    // A client that sends many queries at once must not hold the event loop.
    if (reader.isEmpty) answerNext();
    else setImmediate(answerNext);
  }

  socket.on('data', (chunk: Buffer) => {
    reader.add(chunk);
    if (isBusy) socket.pause();
    else answerNext();
  });
  socket.on('end', () => {
    if (!isBusy) socket.destroy();
  });
  socket.on('error', fail);
  socket.on('close', () => deadline.cancel());
}
