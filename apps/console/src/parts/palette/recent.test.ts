import { expect, test } from '@jest/globals';
import { recentIn, withRecent } from './recent.js';

test('keeps the last five items of each region once, without their status', () => {
  let stored = withRecent(null, 'west', { kind: 'Jobs', title: 'w', href: '/w', status: { text: 'healthy' } });
  for (const title of 'abcdefd') stored = withRecent(stored, 'east', { kind: 'Jobs', title, href: `/${title}` });
  expect(recentIn(stored, 'east').map(({ title }) => title)).toEqual(['d', 'f', 'e', 'c', 'b']);
  expect(recentIn(stored, 'west')).toEqual([{ kind: 'Jobs', title: 'w', href: '/w', details: [], region: 'west' }]);
});

test.each(['{', '7', '[null]', '[{"kind":"Jobs","title":"a","details":[],"region":"","href":"//elsewhere"}]'])(
  'ignores %s',
  (stored) => expect(recentIn(stored, '')).toEqual([]),
);
