import { expect, test } from '@jest/globals';
import { NO_USAGE } from '../resources/node-fit.js';
import { allocationOf } from '../testing/allocation-of.js';
import { choosePreemptions, type Preemptible } from './choose-preemptions.js';

/** An allocation, by its priority and MHz, and possibly a penalty. */
type Given = readonly [priority: number, cpuShares: number, penalty?: number];

const preemptible = ([priority, cpuShares, penalty = 0]: Given, i: number): Preemptible => ({
  allocation: allocationOf(`${i}`),
  priority,
  usage: { ...NO_USAGE, cpuShares },
  penalty,
});

/** MHz of the allocations that make room for one that needs 1,000 MHz. */
function preempted(given: readonly Given[], { free = 0, held = [] }: { free?: number; held?: readonly number[] } = {}) {
  const asked = { cpuShares: 1_000, memoryMb: 0, diskMb: 0 };
  const isEnough = ({ cpuShares }: { readonly cpuShares: number }): boolean => free + cpuShares >= asked.cpuShares;
  const all = given.map(preemptible);
  const chosen = choosePreemptions(
    all,
    { asked, isEnough },
    held.map((i) => all[i] as Preemptible),
  );
  return chosen?.map(({ usage }) => usage.cpuShares).toSorted((a, b) => a - b);
}

test.each<[string, readonly Given[], readonly number[] | undefined]>([
  [
    'one large allocation rather than several small ones',
    [
      [10, 200],
      [10, 300],
      [10, 1_100],
    ],
    [1_100],
  ],
  [
    'the closest size',
    [
      [10, 5_000],
      [10, 1_001],
      [10, 2_000],
    ],
    [1_001],
  ],
  [
    'the lowest priority, if that is enough',
    [
      [30, 1_000],
      [10, 3_000],
    ],
    [3_000],
  ],
  [
    'the next priority as well, if it is not',
    [
      [30, 400],
      [10, 300],
      [20, 500],
      [10, 200],
    ],
    [200, 300, 500],
  ],
  [
    'only the higher priority, if that alone is enough',
    [
      [10, 200],
      [10, 300],
      [30, 1_000],
    ],
    [1_000],
  ],
  [
    'a group that has not lost too many yet',
    [
      [10, 1_000, 50],
      [10, 4_000],
    ],
    [4_000],
  ],
  [
    'nothing, if all are not enough',
    [
      [10, 400],
      [20, 500],
    ],
    undefined,
  ],
])('evicts %s', (_, given, expected) => {
  expect(preempted(given)).toEqual(expected);
});

test('evicts nothing if there is enough room already', () => {
  expect(preempted([[10, 100]], { free: 1_000 })).toEqual([]);
});

test('counts the room of allocations that have to go in any case', () => {
  expect(
    preempted(
      [
        [10, 700],
        [10, 300],
        [10, 900],
      ],
      { held: [0] },
    ),
  ).toEqual([300, 700]);
});
