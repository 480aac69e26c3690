import type { Clock, Timer } from '@steppe/runtime';
import { ListeningTimers } from '@steppe/runtime/internal';
import type { Http2Session } from 'node:http2';
import type { ResolvedSessionOptions } from '../options.js';

interface KeepAliveHooks {
  readonly onLost: () => void;
  readonly onRoundTrip?: (ms: number) => void;
  readonly expectedSilenceMs?: () => number;
}

/**
 * Pings a session until it closes. If a ping is not answered in time, the peer is considered gone, regardless of the
 * state of the TCP connection. Then `onLost` is called once, and must destroy the session.
 */
export function keepAlive(
  session: Http2Session,
  limits: ResolvedSessionOptions,
  clock: Clock,
  { onLost, onRoundTrip, expectedSilenceMs }: KeepAliveHooks,
): void {
  const openedMs = clock.monotonic();
  // The peer acknowledges the settings at once, which gives a first round-trip time.
  if (onRoundTrip !== undefined) session.once('localSettings', () => onRoundTrip(clock.monotonic() - openedMs));
  const ping = (onPong: () => void): void => {
    if (session.destroyed) return;
    const sentMs = clock.monotonic();
    session.ping((error) => {
      // After an error, the session either closes by itself or hangs, as in Node.js after bytes that are not HTTP/2.
      // The timeout handles both cases.
      if (error !== null) return;
      onRoundTrip?.(clock.monotonic() - sentMs);
      onPong();
    });
  };
  const pinging = startPinging(
    ping,
    limits,
    clock,
    () => {
      if (!session.destroyed) onLost();
    },
    expectedSilenceMs,
  );
  session.once('close', () => pinging.cancel());
}

/**
 * Calls `ping` at each interval, unless the last ping is unanswered. Calls `onLost` if a ping times out.
 * @param expectedSilenceMs - extends the timeout while the peer is known to be paused
 */
export function startPinging(
  ping: (onPong: () => void) => void,
  { keepAliveIntervalMs, keepAliveTimeoutMs }: ResolvedSessionOptions,
  clock: Clock,
  onLost: () => void,
  expectedSilenceMs: () => number = () => 0,
): Timer {
  if (keepAliveIntervalMs <= 0) return { cancel: () => undefined };
  let answer: Timer | undefined;
  const awaitAnswer = (silentMs: number): void => {
    // After a stall of this process, the answer may be waiting in the socket.
    answer = new ListeningTimers(clock).setTimer(keepAliveTimeoutMs, () => {
      if (silentMs < expectedSilenceMs()) awaitAnswer(silentMs + keepAliveTimeoutMs);
      else onLost();
    });
  };
  const ticker = clock.setTicker(keepAliveIntervalMs, () => {
    if (answer !== undefined) return;
    awaitAnswer(0);
    ping(() => {
      answer?.cancel();
      answer = undefined;
    });
  });
  return {
    cancel: () => {
      ticker.cancel();
      answer?.cancel();
    },
  };
}
