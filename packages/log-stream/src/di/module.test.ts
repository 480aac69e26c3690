import { describe, expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { Clock, createLifecycle, Logger, provide, Startable } from '@steppe/runtime/di';
import { Container } from 'inversify';
import { setImmediate as turn } from 'node:timers/promises';
import {
  BoundSinks,
  DefaultLogHub,
  LogExporter,
  LogHub,
  LogHubOptions,
  LogSink,
  LogSource,
  LogStream,
  logStreamModule,
  LogStreamOptions,
  RecordSink,
} from './index.js';

function newContainer(options: LogStreamOptions = { name: 'shop', output: false }): Container {
  const container = new Container();
  container.load(logStreamModule);
  container.bind(LogStreamOptions).toConstantValue(options);
  return container;
}

const messageOf = (line: string): string => line.trim().replace(/^\S+ \[\w+\] +/, '');

describe('logStreamModule', () => {
  test('needs no other binding, and its tokens are views of one log', () => {
    const container = new Container();
    container.load(logStreamModule);
    const { logger, hub } = container.get(LogStream);
    expect([container.get(Logger) === logger, container.get(LogHub) === hub]).toEqual([true, true]);
  });

  test.each([
    ['the container', {}, '2031-05-06'],
    ['the options first', { clock: Object.assign(new SimClock(), { now: () => 0 }) }, '1970-01-01'],
  ])('takes the clock from %s', (_, options, day) => {
    const write = jest.fn();
    const container = newContainer({ ...options, output: { write }, zoneOffsetMinutes: () => 0 });
    container.bind(Clock).toConstantValue(new SimClock());
    container.get(Logger).info('m');
    expect(write).toHaveBeenCalledWith(expect.stringContaining(day));
  });

  test('bound sinks get what is logged before the start and while others stop, and are closed after that', async () => {
    const container = newContainer();
    const [lines, records]: [string[], string[]] = [[], []];
    // A sink may need the logger.
    provide(container.bind(LogSink), { logger: Logger }, () => ({
      level: 'warn',
      write: (line) => turn().then(() => lines.push(messageOf(line))),
      close: () => void lines.push('closed'),
    }));
    container.bind(RecordSink).toConstantValue({ write: ({ record }) => records.push(record.message) });
    const logger = container.get(Logger);
    container.bind(Startable).toConstantValue({
      name: 'database',
      phase: 'storage',
      start: async () => logger.warn('starting'),
      stop: () => turn().then(() => logger.warn('stopped')),
    });
    logger.info('quiet');
    logger.warn('early');
    const lifecycle = createLifecycle(container);
    await lifecycle.start();
    await lifecycle.stop();
    expect(lines).toEqual(['shop: early', 'shop: starting', 'shop: stopped', 'closed']);
    expect(records).toEqual(['quiet', 'early', 'starting', 'stopped']);
  });

  test('a sink is told that too many records came before it', async () => {
    const container = newContainer();
    const lines: string[] = [];
    container.bind(LogSink).toConstantValue({ write: (line) => lines.push(messageOf(line)) });
    for (let n = 0; n < 1_001; n += 1) container.get(Logger).info('early');
    await createLifecycle(container).start();
    expect(lines.slice(999)).toEqual(['shop: early', 'shop: log sink has missed records from before its start']);
  });

  test('a wrapper of the hub also gets the output', () => {
    const write = jest.fn();
    const container = newContainer({ output: { write } });
    provide(container.rebind(LogHub), { hub: DefaultLogHub }, ({ hub }) => {
      const addSink = hub.addSink.bind(hub);
      return Object.assign(Object.create(null) as LogHub, {
        logger: (name: string) => hub.logger(name),
        addRecordSink: () => () => undefined,
        addSink: (sink: LogSink) => addSink({ write: (_line, level) => sink.write('wrapped', level) }),
      });
    });
    container.get(Logger).info('m');
    expect(write.mock.calls).toEqual([['wrapped']]);
  });

  test('LogHubOptions alone give a bare hub, whose sinks are attached once', () => {
    const container = new Container();
    const lines: string[] = [];
    container.load(logStreamModule);
    container.bind(LogHubOptions).toConstantValue({ level: 'warn' });
    container.bind(LogSink).toConstantValue({ write: (line) => lines.push(messageOf(line)) });
    container.get(BoundSinks).attach(container.get(LogHub));
    createLifecycle(container);
    const stderr = jest.spyOn(process.stderr, 'write');
    container.get(Logger).info('quiet');
    container.get(Logger).warn('failed', { error: new Error('full') });
    expect([lines, stderr.mock.calls]).toEqual([['failed: error=full'], []]);
    stderr.mockRestore();
  });

  test('finds a contributed source by its name', async () => {
    const container = newContainer();
    container.bind(LogSource).toConstantValue({
      name: 'memory',
      open: () =>
        Promise.resolve(
          (async function* pieces() {
            yield Buffer.from('hello world');
          })(),
        ),
    });
    const { signal } = new AbortController();
    const request = { serviceName: '', sinceNanoseconds: 0n, follow: false };
    const opened = await container.get(LogExporter).open('memory', request, { signal });
    const written: Uint8Array[] = [];
    const sink = { write: (bytes: Uint8Array) => written.push(bytes) > 0, onDrain: () => undefined };
    await opened.run(sink, { plain: false, signal });
    expect(Buffer.concat(written).toString()).toBe('{"Data":"aGVsbG8gd29ybGQ=","Offset":11}');
    await expect(container.get(LogExporter).open('on_disk', request, { signal })).rejects.toThrow(
      'No nomad log file defined',
    );
  });
});
