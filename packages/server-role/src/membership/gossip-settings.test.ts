import { describe, expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings, type Layer } from '@steppe/config';
import { LAN_TIMING, SERVER_TIMING } from '@steppe/gossip';
import { gossipTiming, joinSettings } from './gossip-settings.js';

const settingsOf = (server: Layer) => joinSettings(withSettings(defaultAgentConfig(), { server }).server);

describe('join settings', () => {
  test('name no servers by default', () => {
    expect(settingsOf({})).toMatchObject({ startJoin: [], retryJoin: [], retryMax: 0, retryIntervalMs: 30_000 });
  });

  test('come from the server_join block', () => {
    expect(settingsOf({ serverJoin: { retryJoin: ['a'], retryMax: 3, retryIntervalMs: 5_000 } })).toMatchObject({
      retryJoin: ['a'],
      retryMax: 3,
      retryIntervalMs: 5_000,
    });
  });

  test('come from the older settings, with the interval of the block as default', () => {
    expect(settingsOf({ startJoin: ['a'], retryMax: 2 })).toEqual({
      startJoin: ['a'],
      retryJoin: [],
      retryMax: 2,
      retryIntervalMs: 30_000,
    });
    expect(settingsOf({ retryJoin: ['b'], retryIntervalMs: 1_000 }).retryIntervalMs).toBe(1_000);
  });
});

test('each gossip profile sets its own timers', () => {
  expect(gossipTiming('lan')).toEqual({ ...LAN_TIMING, deadNodeReclaimMs: 5_000 });
  expect(gossipTiming('server')).toBe(SERVER_TIMING);
});
