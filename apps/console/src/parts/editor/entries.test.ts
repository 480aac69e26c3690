import { expect, test } from '@jest/globals';
import { collide, differences, rebased } from './entries.js';

test('repeats the changes of a user in newer values', () => {
  const before = { user: 'ann', password: 'old', port: '1' };
  const mine = { user: 'ann', password: 'mine', host: 'oak' };
  const theirs = { user: 'eve', password: 'old', zone: 'eu' };
  expect(rebased(differences(before, mine), theirs)).toEqual({
    user: 'eve',
    password: 'mine',
    host: 'oak',
    zone: 'eu',
  });
  expect(differences({}, { toString: 'a' })).toEqual([{ key: 'toString', before: undefined, after: 'a' }]);
});

test.each([[{ policies: 'lister' }], [{}]])('tells that the same field has become %j', (theirs) => {
  const changes = differences({ policies: 'dev, lister' }, { policies: 'dev, lister, extra' });
  expect([collide(changes, theirs), collide(changes, { policies: 'dev, lister', name: 'new' })]).toEqual([true, false]);
});
