import { expect, jest, test } from '@jest/globals';
import { StallingClock } from '@steppe/testing';
import type { Http2Session } from 'node:http2';
import { DEFAULT_SESSION_OPTIONS } from '../options.js';
import { keepAlive } from './keep-alive.js';

test('a stall of this process does not count against a ping', async () => {
  const clock = new StallingClock();
  const onLost = jest.fn();
  const silent = { destroyed: false, ping: jest.fn(), once: jest.fn() } as unknown as Http2Session;
  keepAlive(silent, DEFAULT_SESSION_OPTIONS, clock, onLost);
  await clock.advance(DEFAULT_SESSION_OPTIONS.keepAliveIntervalMs);
  await clock.stall(60_000);
  await clock.advance(9_000);
  expect(onLost).not.toHaveBeenCalled();
  await clock.advance(1_000);
  expect(onLost).toHaveBeenCalledTimes(1);
});
