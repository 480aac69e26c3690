import { expect, jest, test } from '@jest/globals';
import { StallingClock } from '@steppe/testing';
import { EventEmitter } from 'node:events';
import type { Http2Session, ServerHttp2Session } from 'node:http2';
import { DEFAULT_SESSION_OPTIONS } from '../options.js';
import { keepAlive } from './keep-alive.js';
import { fitRequestWindow } from './session-settings.js';

test('a stall of this process does not count against a ping', async () => {
  const clock = new StallingClock();
  const onLost = jest.fn();
  const silent = { destroyed: false, ping: jest.fn(), once: jest.fn() } as unknown as Http2Session;
  keepAlive(silent, DEFAULT_SESSION_OPTIONS, clock, { onLost });
  await clock.advance(DEFAULT_SESSION_OPTIONS.keepAliveIntervalMs);
  await clock.stall(60_000);
  await clock.advance(9_000);
  expect(onLost).not.toHaveBeenCalled();
  await clock.advance(1_000);
  expect(onLost).toHaveBeenCalledTimes(1);
});

test('the window for requests follows the shortest round trip', async () => {
  const clock = new StallingClock();
  const roundTripsMs = [200, 100, 1];
  const windows: number[] = [];
  const session = Object.assign(new EventEmitter(), {
    ping: (onPong: (error: null) => void) => clock.setTimer(roundTripsMs.shift() ?? 0, () => onPong(null)),
    setLocalWindowSize: (bytes: number) => windows.push(bytes),
  }) as unknown as ServerHttp2Session;
  keepAlive(session, DEFAULT_SESSION_OPTIONS, clock, { onLost: jest.fn(), onRoundTrip: fitRequestWindow(session) });
  await clock.advance(150);
  session.emit('localSettings');
  await clock.advance(3 * DEFAULT_SESSION_OPTIONS.keepAliveIntervalMs);
  expect(windows).toEqual([3_750_000, 2_500_000, 256 * 1024]);
});

test('a peer that is expected to stand still gets that much longer', async () => {
  const clock = new StallingClock();
  const onLost = jest.fn();
  const silent = { destroyed: false, ping: jest.fn(), once: jest.fn() } as unknown as Http2Session;
  keepAlive(silent, DEFAULT_SESSION_OPTIONS, clock, { onLost, expectedSilenceMs: () => 60_000 });
  await clock.advance(DEFAULT_SESSION_OPTIONS.keepAliveIntervalMs + 69_000);
  expect(onLost).not.toHaveBeenCalled();
  await clock.advance(1_000);
  expect(onLost).toHaveBeenCalledTimes(1);
});
