import { expect, test } from '@jest/globals';
import { withoutSpared } from './service-health.js';
import type { StoredService } from './stored-service.js';

const ROWS = { p: { health: 'passing' }, s: { health: 'warning' }, c: { health: 'warning', consul: {} } };

test.each([
  ['s', 's'],
  ['ss', 'ss'],
  ['ps', 'p'],
  ['pss', 'pss'],
  ['ppss', 'pp'],
  ['pc', 'pc'],
])('of the passing, slow and warning instances %s, traffic goes to %s', (all, kept) => {
  const rows = (letters: string) => letters.split('').map((each) => ROWS[each as 'p'] as StoredService);
  expect(withoutSpared(rows(all))).toEqual(rows(kept));
});
