import { describe, expect, test } from '@jest/globals';
import type { StackProfile } from '@steppe/profiling';
import { growthTable, profileTable } from './profile-table.js';

const frame = (functionName: string, file: string) => ({ functionName, file, line: 1 });

const PROFILE: StackProfile = {
  sampleTypes: [
    { type: 'samples', unit: 'count' },
    { type: 'cpu', unit: 'nanoseconds' },
  ],
  periodType: { type: 'cpu', unit: 'nanoseconds' },
  period: 10_000_000,
  timeMs: 0,
  durationMs: 2_000,
  comments: [],
  samples: [
    { stack: [frame('hot', 'src/a.ts'), frame('serve', 'src/b.ts')], values: [75, 750_000_000] },
    { stack: [frame('(garbage collector)', '')], values: [25, 250_000_000] },
  ],
};

describe('profileTable', () => {
  test('sorts functions by their own time and shows their share', () => {
    expect(profileTable(PROFILE, 10)).toBe(
      [
        'cpu: 1s over 2s, 3 of 3 functions',
        'Flat   Flat%  Cum    Cum%   Function',
        '750ms  75.0%  750ms  75.0%  hot src/a.ts:1',
        '250ms  25.0%  250ms  25.0%  (garbage collector)',
        '0s     0.0%   750ms  75.0%  serve src/b.ts:1',
        '',
      ].join('\n'),
    );
    expect(profileTable(PROFILE, 1)).toMatch(/^cpu: 1s over 2s, 1 of 3 functions\nFlat .*\n750ms .*\n$/);
  });

  test('prints the comments, which say what was not recorded', () => {
    expect(profileTable({ ...PROFILE, comments: ['few\nsamples'] }, 1)).toMatch(/^# few.{1,2}samples\ncpu: /);
  });

  test('lists a stall under the caller of Node.js, and a pending step before larger groups', () => {
    const [inNode, guilty] = [frame('execSync', 'node:child_process'), frame('sign', 'src/a.ts')];
    const stall = { stack: [inNode, guilty], values: [1e9], labels: { thread: 'main' } };
    const block = { ...PROFILE, sampleTypes: [{ type: 'delay', unit: 'nanoseconds' }], samples: [stall, stall] };
    expect(profileTable(block, 1)).toBe(
      'delay: 2s, 1 of 1 places\nDelay  Thread  Place\n2s     main    sign src/a.ts:1\n',
    );
    const samples = [
      { stack: [frame('poll', 'src/b.ts')], values: [9], labels: { kind: 'resource', state: 'interval' } },
      { stack: [guilty], values: [1], labels: { kind: 'step', state: 'starting' } },
    ];
    const work = { ...PROFILE, sampleTypes: [{ type: 'goroutine', unit: 'count' }], samples };
    expect(profileTable(work, 1)).toMatch(/^goroutine: 10, 1 of 2 places\n.*\n1 +starting +sign src\/a.ts:1\n$/);
  });

  test('formats sizes and counts, and prints one line for an empty profile', () => {
    const bytes = { ...PROFILE, durationMs: 0, sampleTypes: [{ type: 'inuse_space', unit: 'bytes' }] };
    const samples = [{ stack: [frame('keep', 'src/a.ts')], values: [3_000_000] }];
    expect(profileTable({ ...bytes, samples }, 1)).toMatch(/^inuse_space: 2\.9 MiB, 1 of 1 functions\n.*\n2\.9 MiB /);
    const counts = { ...bytes, sampleTypes: [{ type: 'goroutine', unit: 'count' }] };
    expect(profileTable({ ...counts, samples: [] }, 5)).toBe('goroutine: 0, 0 of 0 places\n');
  });
});

describe('growthTable', () => {
  test('shows growth and shrinkage as a share of the earlier profile', () => {
    const after = {
      ...PROFILE,
      samples: [{ stack: [frame('hot', 'src/a.ts'), frame('serve', 'src/b.ts')], values: [95, 950_000_000] }],
    };
    expect(growthTable(PROFILE, after, 2)).toBe(
      [
        'cpu: 1s and -50ms, 2 of 3 functions',
        'Growth  Growth%  Cum     Function',
        '-250ms  -25.0%   -250ms  (garbage collector)',
        '+200ms  20.0%    +200ms  hot src/a.ts:1',
        '',
      ].join('\n'),
    );
  });

  test('scales an earlier capture to the duration of the later one', () => {
    expect(growthTable({ ...PROFILE, durationMs: 1_000 }, PROFILE, 0)).toBe('cpu: 2s and -1s, 0 of 3 functions\n');
  });

  test('refuses to compare profiles of different kinds', () => {
    const heap = { ...PROFILE, sampleTypes: [{ type: 'inuse_space', unit: 'bytes' }] };
    expect(() => growthTable(heap, PROFILE, 5)).toThrow('profiles of different kinds cannot be compared');
  });
});
