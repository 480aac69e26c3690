import { afterEach, expect, jest, test } from '@jest/globals';
import { PassThrough, Writable } from 'node:stream';
import { createLogStream } from '../create-log-stream.js';
import { guardOutput } from './guarded-output.js';

afterEach(() => void jest.useRealTimers().restoreAllMocks());

test('the errors of a stream become one warning, however many logs share it', () => {
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  const output = new PassThrough();
  for (let n = 0; n < 20; n += 1) {
    const { logger } = createLogStream({ output });
    output.emit('error', new Error('full'));
    logger.info('m');
  }
  expect(warn.mock.calls).toEqual([['the output of a log failed: Error: full', 'LogStreamWarning']]);
});

test('a program can capture standard error after it has created the log', () => {
  const { logger } = createLogStream();
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  logger.info('captured');
  expect(write.mock.calls).toEqual([[expect.stringContaining('captured')]]);
});

test('a stalled stream keeps a burst, and then the newest lines with the number of lost ones', () => {
  jest.useFakeTimers();
  const lines: string[] = [];
  const stream = new Writable({
    decodeStrings: false,
    write: (line: string, _encoding, done) => {
      lines.push(line.slice(0, 200));
      done();
    },
  });
  stream.cork();
  const output = guardOutput(stream);
  output.write('x'.repeat(17 * 1024 * 1024));
  output.write('burst');
  jest.runAllTimers();
  for (let n = 0; n < 1_500; n += 1) output.write(`${n}`);
  stream.uncork();
  stream.emit('drain');
  expect(lines.slice(1, 4)).toEqual(['burst', expect.stringContaining('lines=500\n'), '500']);
  expect(lines.at(-1)).toBe('1499');
});
