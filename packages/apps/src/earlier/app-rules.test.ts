import { expect, test } from '@jest/globals';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import type { AppState } from '../record/app-state.js';
import { findRules, requireHistory } from './app-rules.js';
import { rulesMark } from './build-rules.js';

const MARK = '# Written by steppe deploy -output.\n';
const jobOf = (rules: number) => ({ Meta: rulesMark(rules) });
const jobFile = (rules: number) => ({ job: jobOf(rules), versions: [jobOf(rules)] });
const app = (rules: number, LeastRules?: number) => ({ ...jobFile(rules), spec: { rules }, record: { LeastRules } });
const staged = (note: string) => ({
  isStaged: true,
  project: { directory: writeFiles(createTempDirectory(), { '.steppe-release/.gitignore': note }) },
});

// The last columns are the rules, the values of the build, whether links lead out of a site, and whether keys are refused.
test.each<[string, object, object, number, unknown, boolean, boolean]>([
  ['a new app', {}, {}, 4, 'public', false, false],
  ['an app that replaces an old job', jobFile(1), {}, 4, 'public', false, false],
  ['an app of 0.5.0', app(3, 2), {}, 3, ['*'], true, false],
  ['a new app that claims 0.5.0', app(3, 4), {}, 3, 'public', false, false],
  ['one whose versions betray it', { ...app(3), versions: [jobOf(3), jobOf(4)] }, {}, 3, 'public', false, false],
  ['an app of 0.3.0', app(1, 1), {}, 1, [], true, false],
  ['a new app that claims 0.3.0', app(1, 4), {}, 1, [], false, true],
  ['one whose user agrees', app(1, 4), { settings: { legacy: true } }, 1, [], false, false],
  ['an app that leaves 0.3.0', app(1, 1), { settings: { legacy: false } }, 4, 'public', false, false],
  ['a job file that claims 0.5.0', jobFile(3), { isStaged: true }, 3, 'public', true, false],
  ['one with given values', jobFile(3), { isStaged: true, values: new Map() }, 3, ['*'], true, false],
  ['a job file that claims 0.3.0', jobFile(1), { isStaged: true }, 1, [], true, true],
  ['one with staged files of 0.3.0', jobFile(1), staged('*\n'), 1, [], true, false],
  ['one with new staged files', jobFile(1), staged(`${MARK}# Rules: 4\n`), 1, [], false, true],
  ['staged files of 0.5.0', {}, staged(`${MARK}*\n`), 3, ['*'], true, false],
  ['staged files after a mere claim', {}, staged(`${MARK}# Rules: 3?\n`), 3, 'public', true, false],
])('the rules for %s', (_, known, given, version, allowedValues, followsLinks, refusesKeys) => {
  const state = { name: 'shop', caller: 'command', record: {}, versions: [], ...known } as unknown as AppState;
  const request = { project: { directory: createTempDirectory() }, settings: {}, ...given } as never;
  const rules = findRules(state, request);
  expect(rules).toMatchObject({ version, allowedValues, followsLinks });
  const check = expect(() => requireHistory(rules, state, request, [{ path: 'key.pem' } as never]));
  (refusesKeys ? check : check.not).toThrow('key.pem');
});
