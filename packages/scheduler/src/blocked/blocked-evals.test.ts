import { describe, expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import { SeededRandom, SimClock } from '@steppe/testing';
import { EvalBroker } from '../broker/eval-broker.js';
import { evaluationOf } from '../testing/evaluation-of.js';
import { BlockedEvals } from './blocked-evals.js';

function setUp() {
  const clock = new SimClock();
  const enqueued: string[] = [];
  const tokens: string[] = [];
  const blocked = new BlockedEvals({
    clock,
    enqueue: ({ id }, token) => {
      enqueued.push(id);
      tokens.push(token);
    },
  });
  blocked.setEnabled(true);
  return { clock, blocked, enqueued, tokens };
}
const blockedOf = (id: string, changes: Partial<Evaluation> = {}): Evaluation =>
  evaluationOf(id, { status: 'blocked', snapshotIndex: 900, ...changes });

describe('BlockedEvals', () => {
  test('keeps nothing while disabled', () => {
    const { blocked } = setUp();
    blocked.setEnabled(false);
    blocked.block(blockedOf('a'));
    expect(blocked.stats()).toEqual({ blocked: 0, escaped: 0, quotaLimit: 0 });
  });

  test('keeps the newest evaluation of a job in any order, and reports the others as duplicates', () => {
    const { blocked } = setUp();
    blocked.block(blockedOf('old', { createIndex: 5, snapshotIndex: 5 }));
    blocked.block(blockedOf('new', { createIndex: 9, snapshotIndex: 9 }));
    expect(blocked.stats().blocked).toBe(1);
    blocked.block(blockedOf('older', { createIndex: 4, snapshotIndex: 4 }));
    blocked.block(blockedOf('elsewhere', { namespace: 'other' }));
    expect(blocked.stats().blocked).toBe(2);
    expect(blocked.takeDuplicates(10).map(({ id }) => id)).toEqual(['old', 'older']);
    expect(blocked.takeDuplicates(10)).toEqual([]);
  });

  test('keeps an evaluation once when it is blocked again', () => {
    const { blocked } = setUp();
    blocked.block(blockedOf('a'));
    blocked.block(blockedOf('a', { classEligibility: { v: true } }));
    expect(blocked.stats().blocked).toBe(1);
    expect(blocked.takeDuplicates(10)).toEqual([]);
  });

  test('releases an evaluation that depends on single nodes with any class, with its token', () => {
    const { blocked, enqueued, tokens } = setUp();
    blocked.block(blockedOf('a', { escapedComputedClass: true }), 'token');
    expect(blocked.stats()).toEqual({ blocked: 1, escaped: 1, quotaLimit: 0 });
    blocked.unblockClass('v1:x', 1_000);
    expect([enqueued, tokens]).toEqual([['a'], ['token']]);
    expect(blocked.stats()).toEqual({ blocked: 0, escaped: 0, quotaLimit: 0 });
  });

  test.each([
    ['releases it for an eligible class', { 'v1:a': true }, ['a']],
    ['keeps it for an ineligible class', { 'v1:a': false }, []],
    ['releases it for a class that it has not seen', {}, ['a']],
  ])('%s', (_, classEligibility, expected) => {
    const { blocked, enqueued } = setUp();
    blocked.block(blockedOf('a', { classEligibility }));
    blocked.unblockClass('v1:a', 1_000);
    expect(enqueued).toEqual(expected);
  });

  test.each<[string, Partial<Evaluation>, boolean]>([
    ['an eligible class', { classEligibility: { 'v1:a': true } }, true],
    ['an unseen class', { classEligibility: { 'v1:b': true } }, true],
    [
      'any class, because it depends on single nodes',
      { escapedComputedClass: true, classEligibility: { 'v1:a': false } },
      true,
    ],
    ['an ineligible class', { classEligibility: { 'v1:a': false } }, false],
    [
      'an eligible class that its snapshot already includes',
      { classEligibility: { 'v1:a': true }, snapshotIndex: 1_000 },
      false,
    ],
  ])('checks capacity that became available during scheduling: %s', (_, changes, goesOn) => {
    const { blocked, enqueued } = setUp();
    blocked.unblockClass('v1:a', 1_000);
    blocked.block(blockedOf('e', changes));
    expect(enqueued).toEqual(goesOn ? ['e'] : []);
    expect(blocked.stats().blocked).toBe(goesOn ? 0 : 1);
  });

  test('releases evaluations whose resource became available during scheduling', () => {
    const { blocked, enqueued } = setUp();
    blocked.unblockResource('csi-volume:default:data', 1_000);
    blocked.block(blockedOf('volume', { jobId: 'b', missingNonNodeResources: ['csi-volume:default:data'] }));
    blocked.block(blockedOf('neither', { jobId: 'c', missingNonNodeResources: ['csi-volume:default:more'] }));
    expect(enqueued).toEqual(['volume']);
  });

  test('forgets old capacity changes', async () => {
    const { blocked, clock, enqueued } = setUp();
    blocked.unblockClass('v1:a', 1_000);
    await clock.advance(25 * 60_000);
    blocked.block(blockedOf('e'));
    expect(enqueued).toEqual([]);
  });

  test('retries an evaluation blocked only by plan conflicts', () => {
    const { blocked, enqueued } = setUp();
    blocked.block(blockedOf('conflicts', { triggeredBy: 'max-plan-attempts' }));
    blocked.block(blockedOf('full', { jobId: 'other', triggeredBy: 'queued-allocs' }));
    blocked.unblockFailed();
    expect(enqueued).toEqual(['conflicts']);
  });

  test('forgets a job that needs no more capacity', () => {
    const { blocked, enqueued } = setUp();
    blocked.block(blockedOf('a'));
    expect(blocked.untrack('default', 'web').map(({ id }) => id)).toEqual(['a']);
    blocked.unblockClass('v1:a', 1_000);
    expect(enqueued).toEqual([]);
  });

  test('keeps a system job per node, and releases it with that node', () => {
    const { blocked, enqueued } = setUp();
    const system = { type: 'system', classEligibility: { 'v1:a': false } };
    blocked.block(blockedOf('n1', { ...system, nodeId: 'node-1' }));
    blocked.block(blockedOf('n2', { ...system, nodeId: 'node-2' }));
    expect(blocked.takeDuplicates(10)).toEqual([]);
    blocked.unblockNode('node-1');
    expect(enqueued).toEqual(['n1']);
    expect(blocked.stats().blocked).toBe(1);
  });

  test('releases an evaluation that lacks a volume with that volume', () => {
    const { blocked, enqueued } = setUp();
    blocked.block(blockedOf('a', { escapedComputedClass: true, missingNonNodeResources: ['csi-volume:default:data'] }));
    blocked.unblockResource('csi-volume:default:more', 1_000);
    expect(enqueued).toEqual([]);
    blocked.unblockResource('csi-volume:default:data', 1_000);
    expect(enqueued).toEqual(['a']);
  });

  test('forgets everything when disabled, including capacity changes', () => {
    const { blocked, clock, enqueued } = setUp();
    blocked.unblockClass('v1:a', 1_000);
    blocked.block(blockedOf('a', { snapshotIndex: 2_000 }));
    blocked.block(blockedOf('e', { jobId: 'e', snapshotIndex: 2_000, escapedComputedClass: true }));
    blocked.block(blockedOf('q', { jobId: 'q', snapshotIndex: 2_000, quotaLimitReached: 'Q' }));
    expect(blocked.stats()).toEqual({ blocked: 3, escaped: 1, quotaLimit: 1 });
    blocked.setEnabled(false);
    expect(blocked.stats()).toEqual({ blocked: 0, escaped: 0, quotaLimit: 0 });
    expect(clock.pending).toBe(0);
    blocked.setEnabled(true);
    blocked.block(blockedOf('b'));
    expect(enqueued).toEqual([]);
  });

  test('releases ten thousand evaluations with little work for each, although 144 callers free capacity', () => {
    const clock = new SimClock();
    const broker = new EvalBroker({}, { clock, random: new SeededRandom(1) });
    broker.setEnabled(true);
    const blocked = new BlockedEvals({ clock, enqueue: (evaluation, token) => broker.enqueue(evaluation, token) });
    blocked.setEnabled(true);
    let reads = 0;
    const get = (target: Evaluation, key: keyof Evaluation): unknown => {
      reads += 1;
      return target[key];
    };
    for (let i = 0; i < 10_000; i += 1) {
      blocked.block(new Proxy(blockedOf(`e${i}`, { jobId: `j${i}`, escapedComputedClass: true }), { get }));
    }
    reads = 0;
    for (let call = 0; call < 10; call += 1) {
      for (let caller = 0; caller < 144; caller += 1) blocked.unblockClass(`v1:${caller}-${call}`, 1_000 + call);
    }
    expect(broker.stats().ready).toBe(10_000);
    expect(blocked.stats()).toEqual({ blocked: 0, escaped: 0, quotaLimit: 0 });
    // A search for each call or each evaluation would read them thousands of times.
    expect(reads / 10_000).toBeLessThan(100);
  });
});
