import { expect, test } from '@jest/globals';
import { existsSync, readFileSync } from 'node:fs';
import { expandJobKey, JOB_SCHEMA_KEYS } from './job-schema.js';
import { isJobKey, SETTINGS } from './table.js';

const entries = SETTINGS.flatMap(({ keys }) => keys).filter(isJobKey);
const listed = entries.flatMap(expandJobKey);

test('every key of a job has an effect or is reported', () => {
  expect(JOB_SCHEMA_KEYS).toEqual(expect.arrayContaining(['job.group.task.resources.cpu', 'job.Stop']));
  expect(JOB_SCHEMA_KEYS.filter((key) => !listed.includes(key))).toEqual([]);
});

test('no key of a job is in two rows', () => {
  expect(listed.filter((key, index) => listed.indexOf(key) !== index)).toEqual([]);
});

test('the table has no job key that the schema lacks', () => {
  expect(entries.filter((entry) => expandJobKey(entry).length === 0)).toEqual([]);
});

test('keys with an effect are named one by one, so that a new key is noticed', () => {
  const effective = SETTINGS.flatMap((row) => ('effect' in row ? row.keys : []));
  expect(effective.filter((key) => isJobKey(key) && key.endsWith('.*'))).toEqual([]);
});

test('every test that the table refers to exists', () => {
  const missing = SETTINGS.flatMap((row) => ('effect' in row ? [row.effect] : [])).filter(({ file, name }) => {
    const url = new URL(`../../../${file}`, import.meta.url);
    const source = file.endsWith('.test.ts') && existsSync(url) ? readFileSync(url, 'utf8') : '';
    return !["'", '"', '`'].some((quote) => source.includes(`${quote}${name}${quote}`));
  });
  expect(missing).toEqual([]);
});
