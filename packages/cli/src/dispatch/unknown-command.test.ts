import { expect, test } from '@jest/globals';
import { COMMANDS, PARENT_SYNOPSES } from '../commands.js';
import { runInMemory } from '../testing/scripted-agent.js';

test.each([
  ['job runn ok.hcl', 1, 'job runn; did you mean "steppe job run"?', 'steppe job'],
  ['acl policy aply x', 1, 'acl policy aply; did you mean "steppe acl policy apply"?', 'steppe acl policy'],
  ['acl polcy apply x', 1, 'acl polcy; did you mean "steppe acl policy"?', 'steppe acl'],
  ['rnu ok.hcl', 127, 'rnu; did you mean "steppe run"?', 'steppe'],
  ['agnet -dev', 127, 'agnet; did you mean "steppe agent"?', 'steppe'],
  ['-versoin', 127, '-versoin; did you mean -version?', 'steppe'],
  ['-address=http://a:1 job status', 127, '-address=http://a:1; flags go after the command name', 'steppe'],
  ['job fly', 1, 'job fly', 'steppe job'],
  ['job -verbose status', 1, 'job -verbose; flags go after the command name', 'steppe job'],
])('steppe %s', async (line, code, told, group) => {
  const error = `unknown command: ${told}\nFor additional help try '${group} -help'\n`;
  expect(await runInMemory(line.split(' '))).toEqual({ code, out: '', error });
});

test.each([
  ['job', 1, 'Usage: steppe job <command>'],
  ['job -h', 0, 'Usage: steppe job <command>'],
  ['', 127, 'Usage: steppe <command>'],
  ['help', 0, 'Usage: steppe <command>'],
])('steppe %s shows what can follow', async (line, code, told) => {
  const result = await runInMemory(line.split(' ').filter(Boolean));
  expect(result).toMatchObject({ code, error: '' });
  expect(result.out.slice(0, told.length)).toBe(told);
});

test('a mistyped flag is one line with a suggestion', async () => {
  expect(await runInMemory(['job', 'run', '-detahc', 'x.hcl'])).toEqual({
    code: 1,
    out: '',
    error:
      "flag provided but not defined: -detahc; did you mean -detach?\nFor additional help try 'steppe job run -help'\n",
  });
});

test.each([
  ['quota list -json', 'steppe quota: only Nomad Enterprise has quotas\n'],
  ['operator snapshot redact a', 'steppe operator snapshot redact: Steppe does not support redacting snapshots yet\n'],
])('steppe %s says why it does not exist', async (line, error) => {
  expect(await runInMemory(line.split(' '))).toEqual({ code: 1, out: '', error });
});

test('every group of commands says what it is for', () => {
  const names = new Set(COMMANDS.map(({ name }) => name));
  const groups = COMMANDS.flatMap(({ name }) => {
    const words = name.split(' ');
    return words.slice(1).map((_, index) => words.slice(0, index + 1).join(' '));
  });
  const needed = new Set(groups.filter((group) => !names.has(group)));
  expect([...PARENT_SYNOPSES.keys()].toSorted()).toEqual([...needed].toSorted());
});
