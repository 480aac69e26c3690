import { expect, test } from '@jest/globals';
import { ROWS } from '../../extensions/contribution-rows.js';
import { root } from '../../workspace/workspace-dirs.js';
import { readEntries, readExtensions } from './entries.js';
import { missingFrom } from './install-commands.js';
import { promisedResult, RECORDS } from './records.js';

test('every entry is recorded on every release, and all but task modules have worked on one', () => {
  const kinds = ['tasks', 'programs', 'scripts'] as const;
  const names = [
    ...Array.from(readExtensions().keys(), (name) => `extensions/${name}`),
    ...kinds.flatMap((kind) => Object.keys(readEntries(kind)).map((name) => `${kind}/${name}`)),
  ];
  for (const { results } of RECORDS) expect(Object.keys(results).toSorted()).toEqual(names.toSorted());
  expect(names.filter((name) => !name.startsWith('tasks/') && promisedResult(name) === undefined)).toEqual([]);
});

test('the corpus contributes to every point', () => {
  const text = Object.values(readEntries('extensions')).join('');
  const isBound = (point: string) => text.includes(`bind(${point})`) || text.includes(`/${point}')).to`);
  expect([...Object.keys(ROWS), 'CliCommand'].filter((point) => !isBound(point))).toEqual([]);
});

test.each([...new Set(RECORDS.flatMap(({ installs }) => installs))])(
  'the released command that installs %s names all that these need',
  (command) => expect(missingFrom(command, root)).toEqual([]),
);
