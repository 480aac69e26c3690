import { expect, test } from '@jest/globals';
import { AUTOPILOT_CONFIGURATION_WIRE, DEFAULT_AUTOPILOT_CONFIGURATION } from '@steppe/domain/internal';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { BUILT_IN_TABLES, EngineStateStore, MemoryEngine, SingleServerLeadership } from '@steppe/state';
import { SimClock } from '@steppe/testing';
import { AutopilotSettings, autopilotSettings } from './autopilot-settings.js';

test('the first leader creates the settings for servers, and changes can depend on their index', async () => {
  const clock = new SimClock();
  const deps = { clock, logger: silentLogger, metrics: noMetrics };
  const state = new EngineStateStore({ tables: BUILT_IN_TABLES }, { engine: new MemoryEngine(), ...deps });
  await state.start();
  const current = () => autopilotSettings(state.snapshot());
  expect(current()).toEqual(DEFAULT_AUTOPILOT_CONFIGURATION);
  const leadership = new SingleServerLeadership(
    { serverId: 'a', rpcAddress: () => 'a:4647', bootstrapExpect: 1 },
    deps,
  );
  const initial = { ...DEFAULT_AUTOPILOT_CONFIGURATION, minQuorum: 3 };
  const settings = new AutopilotSettings({ initial }, { state, leadership, clock, logger: silentLogger });
  await settings.start();
  await leadership.start();
  await clock.advance(0);
  const { modifyIndex } = current();
  expect(current()).toEqual({ ...initial, createIndex: modifyIndex, modifyIndex });
  expect(await settings.set({ ...initial, minQuorum: 5 }, modifyIndex + 1)).toMatchObject({ value: false });
  expect(current().minQuorum).toBe(3);
  expect(await settings.set({ ...initial, minQuorum: 5 }, modifyIndex)).toMatchObject({ value: true });
  expect(current()).toMatchObject({ minQuorum: 5, createIndex: modifyIndex });
  await settings.stop();
});

test('durations are texts in JSON, and anything else is refused with the name of the setting', () => {
  const encoded = AUTOPILOT_CONFIGURATION_WIRE.encode(DEFAULT_AUTOPILOT_CONFIGURATION);
  expect(encoded).toMatchObject({ LastContactThreshold: '200ms', ServerStabilizationTime: '10s' });
  const decode = (value: object) => AUTOPILOT_CONFIGURATION_WIRE.decode(value, 'AutopilotConfig');
  expect(decode(encoded)).toEqual(DEFAULT_AUTOPILOT_CONFIGURATION);
  expect(() => decode({ LastContactThreshold: 5 })).toThrow(
    'AutopilotConfig.LastContactThreshold must be a duration such as "30s", got 5',
  );
  expect(() => decode({ ServerStabilizationTime: 'soon' })).toThrow('must be a duration such as "30s", got "soon"');
  expect(() => decode({ MinQuorum: -1 })).toThrow('AutopilotConfig.MinQuorum must be at least 0, got -1');
});
