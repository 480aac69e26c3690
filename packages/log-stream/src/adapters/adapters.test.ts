import { describe, expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { LogHubImpl } from '../hub/log-hub-impl.js';
import { hubConsole } from './hub-console.js';
import { pinoDestination } from './pino-destination.js';
import { WinstonTransport } from './winston-transport.js';

const start = () => {
  const hub = new LogHubImpl({ level: 'trace', zoneOffsetMinutes: () => 0 }, { clock: new SimClock() });
  const lines: string[] = [];
  hub.addSink({ write: (line) => void lines.push(line.replace(/^\S+ /, '').trimEnd()) });
  return { hub, log: hub.logger('app'), lines };
};

describe('pinoDestination', () => {
  test.each([
    ['{"level":10,"time":1,"pid":7,"hostname":"h","msg":"m"}\n', '[TRACE] app: m'],
    ['{"level":20,"time":1,"msg":"m","a":"b c","n":1}\n', '[DEBUG] app: m: a="b c" n=1'],
    ['{"level":35,"time":1,"name":"db","msg":"m"}\n', '[INFO]  app.db: m'],
    [
      '{"level":40,"err":{"type":"Error","message":"it failed","stack":"…"},"msg":"m"}\n',
      '[WARN]  app: m: error="it failed" error.stack="…"',
    ],
    ['{"level":60,"msg":"m"}\n', '[ERROR] app: m'],
    ['{"level":"fatal","msg":"m"}\n', '[ERROR] app: m'],
    ['{"level":"debug"}\n', '[DEBUG] app'],
    ['{"level":30,"msg":"two\\nlines","__proto__":1}\n', '[INFO]  app: two\n  lines: __proto__=1'],
    ['{"level":"ERROR","msg":"m"}\n', '[ERROR] app: m'],
    ['{"level":" Warning ","msg":"m"}\n', '[WARN]  app: m'],
    ['{"level":"50","msg":7}\n', '[ERROR] app: 7'],
    ['{"severity":"CRITICAL","msg":"m"}\n', '[ERROR] app: m: severity=CRITICAL'],
    ['{"level":"audit","msg":"m"}\n', '[INFO]  app: m: level=audit'],
    ['plain text\n', '[INFO]  app: plain text'],
    ['[1,2]\n', '[INFO]  app: [1,2]'],
    ['null\n', '[INFO]  app: null'],
  ])('%j', (line, expected) => {
    const { log, lines } = start();
    pinoDestination(log).write(line);
    expect(lines).toEqual([expected]);
  });
});

describe('hubConsole', () => {
  test('turns each call into a record with the text a console would print', () => {
    const { log, lines } = start();
    const out = hubConsole(log);
    out.log('%s is %d', 'x', 7, { a: [1] });
    out.info('i');
    out.debug('d');
    out.trace('t');
    out.warn(new Error('w').message);
    out.error('e', undefined);
    expect(lines).toEqual([
      '[INFO]  app: x is 7 { a: [ 1 ] }',
      '[INFO]  app: i',
      '[DEBUG] app: d',
      '[TRACE] app: t',
      '[WARN]  app: w',
      '[ERROR] app: e undefined',
    ]);
  });

  test('does not format records that no reader needs', () => {
    const { hub, log } = start();
    hub.setLevel('warn');
    let asked = 0;
    hubConsole(log).debug({
      get costly() {
        asked += 1;
        return 1;
      },
    });
    expect(asked).toBe(0);
  });
});

describe('WinstonTransport', () => {
  test('logs what winston writes at its level, even if a format changed the level name', () => {
    const { log, lines } = start();
    const transport = new WinstonTransport(log);
    // Winston checks these properties of a transport.
    expect([transport.writableObjectMode, transport.log.length]).toEqual([true, 2]);
    const level = Symbol.for('level');
    transport.write({ level: '\u001b[32minfo\u001b[39m', [level]: 'info', message: 'm', a: 'b c' });
    transport.write({ level: 'silly', message: 'm', label: 'db', timestamp: 'now' });
    transport.write({ level: 'crit', message: { odd: 1 } });
    transport.write({ level: 'constructor', message: 'm' });
    transport.write('no record');
    expect(lines).toEqual([
      '[INFO]  app: m: a="b c"',
      '[TRACE] app.db: m',
      '[ERROR] app: { odd: 1 }',
      '[INFO]  app: m: level=constructor',
    ]);
  });
});

describe('errors', () => {
  const failure = (): Error => new Error('declined', { cause: new AggregateError([new RangeError('no route')]) });
  const STACKS = /Error: declined\n.* at .*caused by: AggregateError.*includes: RangeError: no route\n.* at /s;

  test.each<[string, (error: Error) => object]>([
    ['the record', (error) => Object.assign(error, { level: '\u001b[31mERROR\u001b[39m' })],
    ['the message', (error) => ({ level: 'error', message: error })],
    ['an argument', (error) => ({ level: 'error', message: 'm', stack: error.stack, [Symbol.for('splat')]: [error] })],
    ['a copy', ({ stack, cause }) => ({ level: 'error', message: 'm', stack, cause })],
    ['a nested field', (error) => ({ level: 'error', message: 'm', job: { error } })],
  ])('winston keeps the stack and causes of an error that is %s', (_, recordOf) => {
    const { log, lines } = start();
    new WinstonTransport(log).write(recordOf(failure()));
    expect(lines[0]).toMatch(/^\[ERROR\].*error\.stack=/s);
    expect(lines[0]).toMatch(STACKS);
    expect(lines[0]?.match(/Error: declined/g)).toHaveLength(1);
  });

  test('the console keeps deep causes and fields', () => {
    const { log, lines } = start();
    hubConsole(log).error({ a: { b: { c: { error: failure() } } } });
    expect(lines[0]).toContain('RangeError: no route');
  });
});
