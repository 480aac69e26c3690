import { expect, test } from '@jest/globals';
import { buildCompletionText } from './completion.js';

const NAMES = [
  'web',
  'a b',
  'x:y',
  '$(reboot)',
  "it's",
  '"q"',
  'wow!',
  'two\nlines',
  '\u001B[31mred',
  'ship/',
  'ship/a',
  '-level=info',
];

/** What a shell gets for a line; the rest of its request is optional. */
const answer = (line: string, environment: object = {}, args: readonly string[] = []) =>
  buildCompletionText({ environment: { COMP_LINE: line, ...environment }, args }, async ({ word }) =>
    NAMES.filter((name) => name.startsWith(word) && name !== word && (name !== 'ship/a' || word !== '')),
  );

test('bash gets text that it reads as the same name, and none that a terminal would interpret', async () => {
  expect(await answer('steppe ')).toBe(
    ['web', String.raw`a\ b`, 'x:y', String.raw`\$\(reboot\)`, String.raw`it\'s`, String.raw`\"q\"`, String.raw`wow\!`]
      .concat('ship/', '-level=info', '')
      .join('\n'),
  );
});

test.each([
  [
    'between double quotes',
    'steppe "',
    ['steppe', '', 'steppe'],
    ['web', 'a b', 'x:y', String.raw`\$(reboot)`, "it's", String.raw`\"q\"`, 'ship/', '-level=info'],
  ],
  [
    'between single quotes',
    "steppe '",
    ['steppe', '', 'steppe'],
    ['web', 'a b', 'x:y', '$(reboot)', '"q"', 'wow!', 'ship/', '-level=info'],
  ],
  ['after a colon', 'steppe x:', ['steppe', '', 'steppe'], ['y']],
  ['after an equals sign', 'steppe -level=i', ['steppe', 'i', '='], ['info']],
  ['after a typed backslash', String.raw`steppe a\ `, ['steppe', String.raw`a\ `, 'steppe'], [String.raw`a\ b`]],
])('%s, bash only gets the part that it replaces', async (_, line, args, lines) => {
  expect(await answer(line, {}, args)).toBe(lines.map((text) => `${text}\n`).join(''));
});

test('a single directory comes with its content in bash, which would go on to the next word otherwise', async () => {
  expect(await answer('steppe sh')).toBe('ship/\nship/a\n');
});

test('other shells quote candidates themselves', async () => {
  expect(await answer('steppe a', { COMP_SHELL: 'fish' })).toBe('a b\n');
});

test.each([
  ['the text after the cursor does not count', 'steppe we -yes', { COMP_POINT: '9' }, 'web\n'],
  ['a cursor after the end is at the end', 'steppe we', { COMP_POINT: '80' }, 'web\n'],
  ['the name of the program is not completed', 'step', {}, ''],
])('%s', async (_, line, environment, text) => {
  expect(await answer(line, environment)).toBe(text);
});

test('a failure gives no candidates', async () => {
  const failing = () => Promise.reject(new Error('no'));
  expect(await buildCompletionText({ environment: { COMP_LINE: 'steppe ' }, args: [] }, failing)).toBe('');
});
