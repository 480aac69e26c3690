import { describe, expect, test } from '@jest/globals';
import { fileFunctions } from '@steppe/hcl';
import { vectorsWith, type JobVector } from '../testing/job-vectors.js';
import { VECTOR_DIR, withoutNulls } from '../testing/recorded-jobs.js';
import { parseJobFile, type JobFile } from './parse-job-file.js';

const functions = fileFunctions({ workingFolder: VECTOR_DIR, homeFolder: '/home/operator' });

const parse = ({ file, source, variables }: JobVector): JobFile =>
  parseJobFile(source, { name: file, functions, variables });

/** Deliberate differences from Nomad, with the reason. */
const OTHERWISE: Readonly<Record<string, string>> = {
  'duration-bool': 'names the type instead of printing internals of Go',
  'expr-divide-by-zero': 'a division by zero is an error with its position',
  'expr-number-out-of-range': 'a weight that does not fit is rejected instead of truncated',
  'group-network-other-arguments': 'a block that would be ignored is rejected',
  'job-constraint-lost-forms': 'short forms of constraints work like those of affinities',
  'job-secrets-inherited': 'a task has each secret once',
  'lex-number-precision': 'there is no negative zero, and digits after the hundredth may differ',
  'locals-circular': 'the error says that the values depend on each other',
  'runtime-reference-before-brace': 'text after a reference is not repeated',
  'var-file-missing': 'the command line reads the files',
  'lex-not-utf8': 'the command line decodes the files',
};

const read = vectorsWith('json').filter(({ name, isApiForm }) => !isApiForm && !(name in OTHERWISE));
const refused = vectorsWith('error.txt').filter(({ name, isApiForm }) => !isApiForm && !(name in OTHERWISE));

describe('job files become the recorded jobs', () => {
  test.each(read.map((vector) => [vector.name, vector] as const))('%s', (_, vector) => {
    const { job, error } = parse(vector);
    expect(error).toBe('');
    expect(withoutNulls({ Job: job })).toEqual(withoutNulls(JSON.parse(vector.read('json') ?? '')));
  });
});

describe('sources submitted to a server', () => {
  const sent = (vector: JobVector): JobFile => {
    const text = vector.read('variables');
    const files = text === undefined ? [] : [{ name: 'input.hcl', text }];
    return parseJobFile(vector.source, { variables: { files, isStrict: false } });
  };
  test.each(vectorsWith('server.json').map((vector) => [vector.name, vector] as const))('%s', (_, vector) => {
    const { job, error } = sent(vector);
    expect(error).toBe('');
    expect(withoutNulls(job)).toEqual(withoutNulls(JSON.parse(vector.read('server.json') ?? '')));
  });
  test.each(vectorsWith('server-error.txt').map((vector) => [vector.name, vector] as const))('%s', (_, vector) => {
    expect(`${vector.read('server-error.txt')?.trimEnd()}\n`).toContain(
      `400\nFailed to parse job: ${sent(vector).error}\n`,
    );
  });
});

/** Removes the number of errors, because Steppe may omit errors that only follow from an earlier one. */
const withoutCount = (text: string): string => text.replace(/, and \d+ other diagnostic\(s\)\s*$/, '').trimEnd();

describe('job files are rejected with the recorded errors', () => {
  test.each(refused.map((vector) => [vector.name, vector] as const))('%s', (_, vector) => {
    const { job, error } = parse(vector);
    const [, ...recorded] = (vector.read('error.txt') ?? '').split('\n');
    expect(job).toBeUndefined();
    expect(error).not.toBe('');
    // Steppe adds the place and the remedy to the error about a file that is not UTF-8.
    const shared = error.replace(/ If it is text: .*/, '');
    expect(`${withoutCount(recorded.join('\n'))}\n`).toContain(`${withoutCount(shared)}\n`);
  });
});

test('includes every field of a job that specifies little', () => {
  const vector = vectorsWith('json').find(({ name }) => name === 'job-complete-output');
  const { job } = parse(vector as JobVector);
  expect(JSON.parse(JSON.stringify({ Job: job }))).toMatchObject(JSON.parse(vector?.read('json') ?? '') as object);
});

describe('deliberate differences from Nomad', () => {
  const result = (name: string): string => {
    const vector = [...vectorsWith('json'), ...vectorsWith('error.txt')].find((each) => each.name === name);
    const { job, error } = parse(vector as JobVector);
    return error || JSON.stringify(job);
  };
  test.each([
    ['duration-bool', 'Unsuitable value: expected a string but found bool'],
    ['expr-divide-by-zero', 'expr-divide-by-zero.hcl:7,15-20: Division by zero; The divisor is zero.'],
    ['expr-number-out-of-range', 'value must be a whole number, between -128 and 127'],
    ['group-network-other-arguments', 'Blocks of type "reserved_ports" are not expected here.'],
    ['job-constraint-lost-forms', '{"LTarget":"${meta.features}","RTarget":"ssd","Operand":"set_contains_any"}'],
    ['lex-number-precision', '"ZERO":"0"'],
    ['locals-circular', 'The value of local.b depends on itself'],
    ['runtime-reference-before-brace', '"JSON":"{a: ${attr.cpu.arch}}"'],
  ])('%s: %s', (name, part) => {
    expect(result(name)).toContain(part);
  });
});
