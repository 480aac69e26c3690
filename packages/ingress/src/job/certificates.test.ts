import { expect, test } from '@jest/globals';
import { chooseCertificates, dueTimes } from './certificate-choice.js';

const NOW = { authority: 'now', nowMs: 100 };
const certificate = (changes: object) => ({
  chain: '',
  key: '',
  names: ['a.example.com'],
  authority: 'now',
  fromMs: 90,
  untilMs: 180,
  ...changes,
});
const OWN = { names: ['*.example.com'], authority: '', untilMs: 101 };

test.each([
  ['an own wildcard', OWN, {}, false],
  ['one from the authority after an own one has expired', {}, { ...OWN, untilMs: 100 }, false],
  ['one from the present authority', {}, { authority: 'staging', untilMs: 999 }, false],
  ['a valid one of an earlier authority', { authority: 'staging' }, { untilMs: 99 }, true],
  [
    'a shared one until its last third',
    { names: ['a.example.com', 'b.example.com'], untilMs: 104 },
    { ...OWN, names: ['*.com'] },
    true,
  ],
])('a domain gets %s', (_, better, worse, due) => {
  const all = [better, worse].map(certificate);
  for (const order of [all, all.toReversed()])
    expect(chooseCertificates(order, ['a.example.com'], NOW).get('a.example.com')).toBe(all[0]);
  expect(dueTimes(all.slice(0, 1), 'now')('a.example.com').dueMs <= NOW.nowMs).toBe(due);
});

test.each([
  ['an own one', OWN],
  ['one that lasts longer', { names: ['a.example.com', 'b.example.com'], fromMs: -900, untilMs: 200 }],
])('%s that is due causes no order once its successor is there', (_, presented) => {
  expect(dueTimes([presented, {}].map(certificate), 'now')('a.example.com').dueMs).toBe(150);
});
