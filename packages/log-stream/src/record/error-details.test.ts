import { expect, test } from '@jest/globals';
import type { Logger } from '@steppe/runtime';
import { createLogStream, type LogStreamOptions } from '../create-log-stream.js';
import { Redactor } from '@steppe/values/log-values/internal';
import { fullStack, withErrorDetails } from './error-details.js';

function lineOf(log: (logger: Logger) => void, options: LogStreamOptions = {}): string {
  let line = '';
  log(createLogStream({ ...options, output: { write: (text) => (line = text) } }).logger);
  return line;
}

const failure = (): Error =>
  Object.assign(new Error('declined', { cause: new Error('no route') }), {
    code: 'E_PAY',
    request: { token: 'hidden' },
  });
const headings = (error: unknown): string[] =>
  fullStack(error, new Redactor())
    .split('\n')
    .filter((line) => !/^ +at /.test(line));

test.each<[string, string, (logger: Logger) => void]>([
  ['in a field', 'err', (logger) => logger.error('m', { err: failure() })],
  ['in a nested field', 'job.errors.0', (logger) => logger.error('m', { job: { errors: [failure()] } })],
  ['in a field of the logger', 'err', (logger) => logger.with({ err: failure() }).error('m')],
  ['as the message', 'error', (logger) => logger.error(failure() as never)],
  ['as the fields', 'error', (logger) => logger.error('m', failure() as never)],
  ['before the message', 'err', (logger) => logger.error({ err: failure() } as never, 'm' as never)],
])('an error %s keeps its stack, cause and code', (_, key, log) => {
  const record = JSON.parse(lineOf(log, { json: true })) as Record<string, unknown>;
  expect(record[`${key}.stack`]).toMatch(/^Error: declined\n +at .*\ncaused by: Error: no route\n +at /s);
  expect(record[`${key}.code`]).toBe('E_PAY');
  expect(lineOf(log)).toContain('| caused by: Error: no route');
  expect(lineOf(log)).not.toContain('hidden');
});

test('errorStacks: false logs only the message', () => {
  expect(lineOf((logger) => logger.error('m', failure() as never), { errorStacks: false })).toMatch(
    / error=declined\n$/,
  );
  expect(lineOf((logger) => logger.error('m', { err: failure() }), { errorStacks: false })).toMatch(/ err=declined\n$/);
});

test('aggregated errors are indented, and cycles end', () => {
  const inner = new Error('inner');
  const outer = new AggregateError([inner, 'text'], 'outer', { cause: { status: 503 } });
  inner.cause = outer;
  expect(headings(outer)).toEqual([
    'AggregateError: outer',
    '  includes: Error: inner',
    '  caused by: [circular]',
    '  includes: text',
    'caused by: {"status":503}',
  ]);
});

test('an endless chain of causes is cut off', () => {
  const endless = (): Error => Object.defineProperty(new Error('again'), 'cause', { get: endless });
  expect(headings(endless()).slice(31)).toEqual(['caused by: Error: again', 'caused by: [more errors]']);
});

test('fields without a visible error are not copied', () => {
  const circular: Record<string, unknown> = {};
  circular['self'] = circular;
  const failing = Object.defineProperty({}, 'value', { enumerable: true, get: () => JSON.parse('') });
  const fields = { circular, hidden: { error: failure(), toJSON: () => 'redacted' }, failing };
  expect(withErrorDetails(fields, new Redactor())).toBe(fields);
});
