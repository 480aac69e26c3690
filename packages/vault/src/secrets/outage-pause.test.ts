import { expect, test } from '@jest/globals';
import { maxOutagePauseMs } from './outage-pause.js';

test.each([
  [{}, 15_000],
  [{ vault_retry: { attempts: 3 } }, 15_000],
  [{ vault_retry: { backoff: '30s' } }, 30_000],
  [[{ vault_retry: [{ max_backoff: '1m' }] }], 60_000],
])('with the settings %j, an outage pauses for at most %i ms', (form, ms) => {
  expect(maxOutagePauseMs(form)).toBe(ms);
});
