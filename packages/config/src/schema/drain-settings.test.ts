import { expect, test } from '@jest/globals';
import { defaultAgentConfig } from '../load/load-agent-config.js';
import { withSettings } from '../load/with-settings.js';
import { configWarnings } from '../validate/validate-config.js';
import { drainSettings } from './drain-settings.js';

test('an empty block drains with the defaults, and no block does not drain', () => {
  expect(drainSettings({})).toEqual({ deadlineMs: 3_600_000, force: false, ignoreSystemJobs: false });
  expect(drainSettings({ deadline: '0s', ignore_system_jobs: true })).toMatchObject({
    deadlineMs: 0,
    ignoreSystemJobs: true,
  });
  expect(drainSettings(null)).toBeUndefined();
});

test.each([{ deadline: 'soon' }, { deadline: '-1s' }, { forced: true }])('%j is refused', (form) => {
  expect(() => drainSettings(form)).toThrow(Object.keys(form).join());
});

test('the block is warned about if no signal makes the agent leave', () => {
  const config = withSettings(defaultAgentConfig(), { client: { drainOnShutdown: {} } });
  expect(configWarnings(config).join()).toContain('drain_on_shutdown');
  expect(configWarnings({ ...config, leaveOnTerminate: true }).join()).not.toContain('drain_on_shutdown');
});
