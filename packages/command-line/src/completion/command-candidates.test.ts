import { beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import type { FlagTable } from '@steppe/values';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandCandidates } from './command-candidates.js';

const FLAGS = {
  yes: { kind: 'bool', usage: '' },
  level: { kind: 'string', oneOf: ['info', 'warn', 'error'], usage: '' },
  job: { kind: 'strings', value: 'job', usage: '' },
  count: { kind: 'int', usage: '' },
  'data-dir': { kind: 'string', value: 'directory', usage: '' },
} as const satisfies FlagTable;

const JOBS = ['web', 'web-2', '-odd'];
const names = async (placeholder: string, start: string) =>
  placeholder === 'job' ? JOBS.filter((name) => name.startsWith(start)) : [];

/** Candidates for the last of some words. */
const complete = (takes: string, ...typed: readonly string[]) =>
  commandCandidates({ flags: FLAGS, takes }, { words: typed.slice(0, -1), word: typed.at(-1) ?? '' }, names);

describe('flags', () => {
  test.each([
    [['-'], ['-yes', '-level', '-job', '-count', '-data-dir', '-help']],
    [['--l'], ['--level']],
    [
      ['-yes', '-job', 'web', '-'],
      ['-level', '-job', '-count', '-data-dir', '-help'],
    ],
    [
      ['-level', ''],
      ['info', 'warn', 'error'],
    ],
    [['-level=w'], ['-level=warn']],
    [['-yes=t'], ['-yes=true']],
    [['-job=web-'], ['-job=web-2']],
    [['-count', ''], []],
    [['-unknown=x'], []],
    [['web', '-'], []],
    [['--', '-'], []],
  ])('%j can become %j', async (typed, candidates) => {
    expect(await complete('<count>', ...typed)).toEqual(candidates);
  });
});

describe('arguments', () => {
  test.each([
    ['<job> [<group>] <count>', ['we'], ['web', 'web-2']],
    ['<job> [<group>] <count>', ['web', ''], []],
    ['<job>...', ['-yes', 'x', 'web-'], ['web-2']],
    ['<job>', ['web', ''], []],
    ['', [''], []],
  ])('%s: %j can become %j', async (takes, typed, candidates) => {
    expect(await complete(takes, ...typed)).toEqual(candidates);
  });

  test('an argument that would be read as a flag is only suggested after --', async () => {
    expect(await complete('<job>', '')).toEqual(['web', 'web-2']);
    expect(await complete('<job>', '--', '')).toEqual(JOBS);
  });
});

describe('paths', () => {
  let directory: string;
  beforeAll(() => {
    directory = createTempDirectory();
    for (const name of ['web.hcl', 'my job.hcl', '.hidden']) writeFileSync(join(directory, name), '');
    mkdirSync(join(directory, 'jobs'));
    symlinkSync('jobs', join(directory, 'linked'));
    symlinkSync('nothing', join(directory, 'broken'));
  });

  const inDirectory = async (takes: string, ...typed: readonly string[]) =>
    (await complete(takes, ...typed.map((word) => word.replace('DIR', directory))))
      .map((path) => path.replace(directory, 'DIR'))
      .toSorted();

  test.each([
    ['<file, or ->', ['DIR/'], ['DIR/broken', 'DIR/jobs/', 'DIR/linked/', 'DIR/my job.hcl', 'DIR/web.hcl']],
    ['<file, or ->', ['DIR/.'], ['DIR/.hidden']],
    ['<file, or ->', ['DIR/missing/'], []],
    ['', ['-data-dir', 'DIR/'], ['DIR/jobs/', 'DIR/linked/']],
    ['', ['-data-dir=DIR/j'], ['-data-dir=DIR/jobs/']],
  ])('%s: %j can become %j', async (takes, typed, candidates) => {
    expect(await inDirectory(takes, ...typed)).toEqual(candidates);
  });
});
