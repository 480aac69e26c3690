import { expect, test } from '@jest/globals';
import { enterOutcome } from './enter-outcome.js';

const LINK = { active: { href: '/jobs/web' }, isPicked: false, isNamed: false, isSearching: false, isSlow: false };
const ACTION = { ...LINK, active: { href: '/jobs/web', button: 'Stop' } };

test.each([
  ['a link', LINK, 'choose', 'choose'],
  ['an action', ACTION, 'choose', 'decline'],
  ['a named action during a search', { ...ACTION, isNamed: true, isSearching: true }, 'choose', 'choose'],
  ['a link during a search', { ...LINK, isSearching: true }, 'wait', 'wait'],
  ['a picked link during a search', { ...LINK, isPicked: true, isSearching: true }, 'choose', 'choose'],
  ['a link during a slow search', { ...LINK, isSearching: true, isSlow: true }, 'choose', 'choose'],
  ['nothing during a slow search', { ...LINK, active: undefined, isSearching: true, isSlow: true }, 'wait', 'wait'],
  ['nothing', { ...LINK, active: undefined }, 'decline', 'decline'],
])('Enter on %s', (_, selection, seen, typedAhead) => {
  expect([enterOutcome(selection, false), enterOutcome(selection, true)]).toEqual([seen, typedAhead]);
});
