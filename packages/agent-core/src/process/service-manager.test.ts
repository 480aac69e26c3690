import { expect, test } from '@jest/globals';
import { hasRestartJob } from './service-manager.js';

test.each([
  ['81 steppe-worker.service restart running\n', true],
  [' 7 ssh.service restart waiting\n 9 steppe-worker.service  restart running\n', true],
  ['81 steppe-worker.service stop running\n82 steppe.service restart running\n', false],
  ['', false],
])('only a restart job of its own unit counts as a restart: %j', (jobs, isRestart) => {
  expect(hasRestartJob(jobs, '0::/system.slice/steppe-worker.service\n')).toBe(isRestart);
});
