import { expect, test } from '@jest/globals';
import { verdictOf, type Findings, type Source } from './verdict.js';

const DENIED = { value: undefined, problem: 'No.', status: 403 };
const sources = (job: object = {}, others: object = {}): readonly Source[] => [
  { kind: 'job', value: [], ...job },
  { kind: 'node', value: [], ...others },
  { kind: 'server', value: [], ...others },
];
const SOUND: Findings = {
  sources: sources(),
  totals: { job: 0, node: 0, server: 0 },
  isAtLeast: false,
  worst: undefined,
  hasOutage: false,
  seesAll: true,
  hasNoNodes: false,
};

test('all is well if everything is known and in order', () => {
  expect(verdictOf(SOUND)).toMatchObject({ tone: 'success', title: 'All is well' });
});

test.each<[string, Partial<Findings>]>([
  ['Checking', { sources: sources({ value: undefined }) }],
  ['Checking', { seesAll: undefined }],
  ['during the outage', { hasOutage: true }],
  ['jobs cannot be read. No leader', { sources: sources({ problem: 'No leader' }) }],
  ['may not see every namespace', { seesAll: false }],
  ['can see Your token cannot read the health of nodes or servers', { sources: sources({}, DENIED) }],
  ['unknown Your token', { sources: sources(DENIED, DENIED) }],
  ['no nodes', { hasNoNodes: true }],
  ['1 problem needs attention', { totals: { job: 1, node: 0, server: 0 }, worst: 'warning' }],
  [
    'At least 50 problems need attention Problems may',
    { totals: { job: 0, node: 50, server: 0 }, worst: 'danger', isAtLeast: true, hasOutage: true },
  ],
])('otherwise it says "%s"', (text, changes) => {
  const { tone, title, detail } = verdictOf({ ...SOUND, ...changes });
  expect(tone).not.toBe('success');
  expect(`${title} ${detail}`).toContain(text);
});
