import { expect, test } from '@jest/globals';
import type { FieldDiff, JobDiff, ObjectDiff } from '@steppe/domain';
import { formatJobDiff } from './job-diff.js';

const field = (Type: FieldDiff['Type'], Name: string, Old: string, New: string): FieldDiff => ({
  Type,
  Name,
  Old,
  New,
  Annotations: null,
});
const object = (Type: ObjectDiff['Type'], Name: string, Fields: readonly FieldDiff[]): ObjectDiff => ({
  Type,
  Name,
  Fields,
  Objects: null,
});

const DIFF: JobDiff = {
  Type: 'Edited',
  ID: 'web',
  Fields: [field('Added', 'Meta[a]', '', '1')],
  Objects: null,
  TaskGroups: [
    {
      Type: 'Edited',
      Name: 'app',
      Fields: null,
      Objects: [
        object('Added', 'Constraint', [field('Added', 'Operand', '', '=')]),
        {
          ...object('Edited', 'Service', [field('None', 'Name', 's', 's')]),
          Objects: [object('Added', 'Tags', [field('Added', 'Tags', '', 'x')])],
        },
      ],
      Tasks: [
        {
          ...object('Edited', 'server', [field('Added', 'Env[N]', '', '1')]),
          Annotations: ['forces create/destroy update'],
        },
        { ...object('None', 'helper', []), Annotations: null },
      ],
      Updates: { ignore: 1, 'create/destroy update': 2, destroy: 0 },
    },
    {
      ...object('Deleted', 'old', [field('Deleted', 'Count', '1', '')]),
      Tasks: [{ ...object('Deleted', 't', [field('Deleted', 'Driver', 'exec', '')]), Annotations: ['forces destroy'] }],
      Updates: null,
    },
    { ...object('None', 'same', []), Tasks: [{ ...object('None', 't', []), Annotations: null }], Updates: null },
  ],
};

const BEFORE_OLD = [
  '+/- Job: "web"',
  '+   Meta[a]: "1"',
  '+/- Task Group: "app" (2 create/destroy update, 1 ignore)',
  '  +   Constraint {',
  '      + Operand: "="',
  '      }',
  '  +/- Service {',
  '      Name: "s"',
  '    + Tags {',
  '      + Tags: "x"',
  '      }',
  '      }',
  '  +/- Task: "server" (forces create/destroy update)',
  '    + Env[N]: "1"',
  '      Task: "helper"',
  '',
  '-   Task Group: "old"',
];
const AFTER_OLD = ['', '    Task Group: "same"', '      Task: "t"'];

test('marks changes, and shows removed parts by name only', () => {
  expect(formatJobDiff(DIFF).split('\n')).toEqual([...BEFORE_OLD, '    - Task: "t" (forces destroy)', ...AFTER_OLD]);
});

test('shows the content of removed parts in verbose mode', () => {
  expect(formatJobDiff(DIFF, { isVerbose: true }).split('\n')).toEqual([
    ...BEFORE_OLD,
    '    - Count: "1"',
    '    - Task: "t" (forces destroy)',
    '      - Driver: "exec"',
    ...AFTER_OLD,
  ]);
});

test('prints an unchanged job without marks', () => {
  const same = { ...DIFF, Type: 'None', Fields: null, TaskGroups: (DIFF.TaskGroups ?? []).slice(-1) } as const;
  expect(formatJobDiff(same)).toBe('Job: "web"\nTask Group: "same"\n  Task: "t"');
});
