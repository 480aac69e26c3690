import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { PassThrough, Readable, Writable } from 'node:stream';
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

describe.each(['at once', 'later', 'in batches'])('a stream that fails %s', (mode) => {
  /** Takes the first `good` chunks. */
  function start(good = 0) {
    jest.spyOn(process, 'emitWarning').mockReturnValue();
    let taken = 0;
    const finish = (count: number, done: (error?: Error) => void) => {
      const error = (taken += count) > good ? new Error('full') : undefined;
      if (mode === 'at once') done(error);
      else setImmediate(done, error);
    };
    const output = new Writable({
      write: (_chunk, _encoding, done) => finish(1, done),
      ...(mode === 'in batches' && { writev: (chunks, done) => finish(chunks.length, done) }),
    });
    const unhandled: string[] = [];
    const emit = output.emit.bind(output);
    output.emit = (name: string, ...args: unknown[]) => {
      try {
        return emit(name, ...args);
      } catch {
        return unhandled.push((args[0] as Error).message) > 0;
      }
    };
    const { logger } = createLogStream({ output });
    const run = (steps: string) => {
      for (const step of steps)
        if (step === 'L') logger.info('line');
        else output.write('data');
      return new Promise((resolve) => output.once('close', resolve));
    };
    return { output, logger, run, unhandled };
  }

  // L is a line of the log, and P data of the program.
  test.each([
    ['L', 0, []],
    ['LLL', 1, []],
    ['PLL', 1, []],
    ['P', 0, ['full']],
    ['LP', 0, ['full']],
    ['PL', 0, ['full']],
    ['LLPL', 1, ['full']],
    ['PLP', 2, ['full']],
  ])('after %s, of which it takes %d, the program gets %j', async (steps, good, expected) => {
    const { run, unhandled } = start(good);
    await run(steps);
    expect(unhandled).toEqual(expected);
  });

  test('fails a program that pipes into it', async () => {
    const { output, run, unhandled } = start();
    Readable.from(['data']).pipe(output);
    await run('');
    expect(unhandled).toEqual(['full']);
  });

  test('fails the next write of the program, once, after only lines were lost', async () => {
    const { output, logger, run, unhandled } = start();
    await run('L');
    logger.info('line');
    await new Promise(setImmediate);
    expect(unhandled).toEqual([]);
    output.write('data');
    output.end('data');
    await new Promise(setImmediate);
    expect(unhandled).toEqual(['full']);
  });
});

test('a write from before the log does not count as lost with a later line', async () => {
  const warn = jest.spyOn(process, 'emitWarning').mockReturnValue();
  const output = new Writable({
    write: (chunk: Buffer, _encoding, done) =>
      void setImmediate(done, chunk.includes('line') ? new Error('full') : null),
  });
  output.write('header');
  createLogStream({ output }).logger.info('line');
  await new Promise((resolve) => output.once('close', resolve));
  expect(warn).toHaveBeenCalledTimes(1);
});

test('a log adds no listener for errors and no enumerable member to its stream', () => {
  const output = new PassThrough();
  const keys = Object.keys(output);
  createLogStream({ output });
  expect([output.listenerCount('error'), Object.keys(output)]).toEqual([0, keys]);
});
