import { describe, expect, test } from '@jest/globals';
import { inBoundedTime } from '../cost/cost-bounds.js';
import { isLinearizable, type RegisterAction, type RegisterOperation } from './check-register.js';
import { RegisterHistory } from './register-history.js';
import { SeededRandom } from '@steppe/runtime/simulation';

type Operation = RegisterOperation<number>;
const op = (calledAt: number, returnedAt: number | undefined, action: RegisterAction<number>): Operation => ({
  action,
  calledAt,
  returnedAt,
});
const read = (calledAt: number, returnedAt: number | undefined, value: number) =>
  op(calledAt, returnedAt, { kind: 'read', value });
const write = (calledAt: number, returnedAt: number | undefined, value: number) =>
  op(calledAt, returnedAt, { kind: 'write', value });
const cas = (calledAt: number, returnedAt: number | undefined, expected: number, value: number, succeeded = true) =>
  op(calledAt, returnedAt, { kind: 'cas', expected, value, succeeded });

/**
 * The definition, implemented literally: there is an order that is consistent with the times and explains every result.
 */
function byDefinition(left: readonly Operation[], value: number): boolean {
  const known = left.filter(({ returnedAt }) => returnedAt !== undefined);
  // Operations with an unknown outcome need not have happened.
  if (known.length === 0) return true;
  const firstReturn = Math.min(...known.map(({ returnedAt }) => returnedAt as number));
  return left.some((next) => {
    if (next.calledAt > firstReturn) return false;
    const rest = left.filter((other) => other !== next);
    const { action, returnedAt } = next;
    if (action.kind === 'write') return byDefinition(rest, action.value);
    if (action.kind === 'read')
      return (returnedAt === undefined || action.value === value) && byDefinition(rest, value);
    if (returnedAt !== undefined && action.succeeded !== (action.expected === value)) return false;
    return byDefinition(rest, action.expected === value ? action.value : value);
  });
}

/** A history in which each operation takes effect at one moment during its interval, so that it is linearizable. */
function honestHistory(random: SeededRandom, length: number, unknownOf = 8): Operation[] {
  let held = 0;
  const pick = (below: number): number => Math.floor(random.next() * below);
  return Array.from({ length }, (_, i): Operation => {
    const at = 10 * i;
    const [calledAt, returnedAt] = [at - pick(60), pick(unknownOf) === 0 ? undefined : at + pick(60)];
    switch (pick(3)) {
      case 0:
        return read(calledAt, returnedAt, held);
      case 1:
        held = pick(5);
        return write(calledAt, returnedAt, held);
      default: {
        const [expected, value] = [pick(5), pick(5)];
        const succeeded = held === expected;
        if (succeeded) held = value;
        return cas(calledAt, returnedAt, expected, value, succeeded);
      }
    }
  });
}

describe('a history is linearizable', () => {
  test.each<[string, Operation[]]>([
    ['that is empty', []],
    ['with a single read of the initial value', [read(0, 1, 0)]],
    ['with sequential operations', [write(0, 1, 1), read(2, 3, 1), cas(4, 5, 1, 2), read(6, 7, 2)]],
    ['when a read overlaps a write, and returns the old value', [write(0, 10, 1), read(1, 2, 0)]],
    ['when a read overlaps a write, and returns the new value', [write(0, 10, 1), read(1, 2, 1)]],
    ['when two writes overlap and reads agree on an order', [write(0, 9, 1), write(0, 9, 2), read(10, 11, 1)]],
    ['when a write of unknown outcome is seen later', [write(0, undefined, 1), read(5, 6, 0), read(7, 8, 1)]],
    ['when a write of unknown outcome is never seen', [write(0, undefined, 1), read(5, 6, 0), read(7, 8, 0)]],
    ['when a compare-and-set of unknown outcome is seen', [cas(0, undefined, 0, 1), read(5, 6, 1)]],
    [
      'when a compare-and-set of unknown outcome that cannot have succeeded is not seen',
      [write(0, 1, 3), cas(2, undefined, 0, 1), read(5, 6, 3)],
    ],
    ['when a failed compare-and-set follows the change', [write(0, 9, 1), cas(1, 2, 0, 5, false), read(10, 11, 1)]],
  ])('%s', (_, history) => {
    expect(isLinearizable(history, 0)).toBe(true);
  });
});

describe('a history is not linearizable', () => {
  test.each<[string, Operation[]]>([
    ['with a read of a value that was never written', [write(0, 1, 1), read(2, 3, 7)]],
    ['with a stale read after an acknowledged write', [write(0, 1, 1), read(2, 3, 0)]],
    ['with an acknowledged write lost', [write(0, 1, 1), write(2, 3, 2), read(4, 5, 1)]],
    ['with a read of an older value after a newer one', [write(0, 20, 1), read(1, 2, 1), read(3, 4, 0)]],
    ['when two compare-and-sets from the same value succeed', [cas(0, 10, 0, 1), cas(0, 10, 0, 2)]],
    ['with a failed compare-and-set that must have succeeded', [cas(0, 1, 0, 1, false)]],
    ['with a successful compare-and-set that must have failed', [write(0, 1, 1), cas(2, 3, 0, 2)]],
    [
      'when a write of unknown outcome is seen, and then no longer',
      [write(0, undefined, 1), read(5, 6, 1), read(7, 8, 0)],
    ],
    ['when a write of unknown outcome is seen before its call', [read(0, 1, 1), write(2, undefined, 1)]],
    [
      'when readers disagree on the order of two writes',
      [write(0, 1, 1), write(0, 1, 2), read(2, 3, 1), read(4, 5, 2)],
    ],
  ])('%s', (_, history) => {
    expect(isLinearizable(history, 0)).toBe(false);
  });
});

test('agrees with the definition for a thousand short histories, some of which are invalid', () => {
  const random = new SeededRandom(7);
  const verdicts = { true: 0, false: 0 };
  for (let round = 0; round < 1_000; round += 1) {
    const history = honestHistory(random, 6);
    if (round % 2 === 1) {
      const i = Math.floor(random.next() * history.length);
      history[i] = read(history[i]?.calledAt ?? 0, (history[i]?.calledAt ?? 0) + 5, Math.floor(random.next() * 5));
    }
    const verdict = isLinearizable(history, 0);
    expect([verdict, history]).toEqual([byDefinition(history, 0), history]);
    if (round % 2 === 0) expect(verdict).toBe(true);
    verdicts[`${verdict}`] += 1;
  }
  expect(verdicts.false).toBeGreaterThan(100);
});

test('checks a long history, and finds one stale read at its end', () => {
  const history = honestHistory(new SeededRandom(11), 600, Infinity);
  expect(isLinearizable(history, 0)).toBe(true);
  const end = 10 * 600 + 100;
  history.push(write(end, end + 1, 77), write(end + 2, end + 3, 78), read(end + 4, end + 5, 77));
  expect(isLinearizable(history, 0)).toBe(false);
});

test('hundreds of unseen writes with an unknown outcome do not slow down the check', () => {
  const writes = Array.from({ length: 300 }, (_, i) => write(10 * i, i % 2 === 0 ? undefined : 10 * i + 5, i));
  const canBeFollowedBy = (...reads: Operation[]) => inBoundedTime(() => isLinearizable([...writes, ...reads], 0));
  expect(canBeFollowedBy(read(4_000, 4_001, 299))).toBe(true);
  expect(canBeFollowedBy(read(4_000, 4_001, 297))).toBe(false);
  expect(canBeFollowedBy(read(4_000, 4_001, 298), read(4_002, 4_003, 299))).toBe(false);
});

describe('a recorded history', () => {
  const failing = (message: string) => () => Promise.reject(new Error(message));
  const record = () =>
    new RegisterHistory<number>(0, (error) => ((error as Error).message === 'refused' ? 'nothing' : 'unknown'));

  test('omits failed reads and writes without effect, and keeps writes with an unknown outcome', async () => {
    const history = record();
    await history.write('k', 1, async () => undefined);
    await history.write('k', 2, failing('refused'));
    await history.write('k', 3, failing('lost'));
    await history.cas('k', 1, 4, failing('lost'));
    expect(await history.read('k', failing('lost'))).toBeUndefined();
    expect(await history.read('k', async () => 3)).toBe(3);
    expect(history.counts).toEqual({ known: 2, unknown: 2 });
    expect(history.violations()).toEqual([]);
  });

  test('reports each violated register separately', async () => {
    const history = record();
    await history.write('good', 1, async () => undefined);
    expect(await history.read('other', async () => 0)).toBe(0);
    await history.cas('bad', 0, 1, async () => true);
    await history.write('bad', 2, failing('refused'));
    expect(await history.read('bad', async () => 2)).toBe(2);
    expect(history.violations().map(({ key }) => key)).toEqual(['bad']);
  });
});
