import type { Clock, Timer } from '@steppe/runtime';
import { ListeningTimers } from '@steppe/runtime/internal';
import type { Http2Session } from 'node:http2';
import type { ResolvedSessionOptions } from '../options.js';

/**
 * Pings a session until it closes. If a ping is not answered in time, the peer is considered gone, regardless of the
 * state of the TCP connection.
 * @param onLost - called once; must destroy the session
 */
export function keepAlive(
  session: Http2Session,
  { keepAliveIntervalMs, keepAliveTimeoutMs }: ResolvedSessionOptions,
  clock: Clock,
  onLost: () => void,
): void {
  if (keepAliveIntervalMs <= 0) return;
  let answer: Timer | undefined;
  const ticker = clock.setTicker(keepAliveIntervalMs, () => {
    if (answer !== undefined || session.destroyed) return;
    // After a stall of this process, the answer may be waiting in the socket.
    answer = new ListeningTimers(clock).setTimer(keepAliveTimeoutMs, onLost);
    session.ping((error) => {
      // The session then either closes by itself or hangs, as in Node.js after bytes that are not HTTP/2. The timer
      // handles both cases.
      if (error !== null) return;
      answer?.cancel();
      answer = undefined;
    });
  });
  session.once('close', () => {
    ticker.cancel();
    answer?.cancel();
  });
}
