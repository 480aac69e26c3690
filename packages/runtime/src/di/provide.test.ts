import { expect, test } from '@jest/globals';
import { Container } from 'inversify';
import { silentLogger } from '../index.js';
import { many, namedLogger, optional, provide } from './provide.js';
import { token } from './token.js';
import { Logger } from './tokens.js';

const Port = token<number>('test/Port');
const Host = token<string>('test/Host');
const Result = token<unknown>('test/Result');

test('injects tokens and classes by name, once', () => {
  class Pool {
    readonly size = 3;
  }
  const container = new Container();
  container.bind(Port).toConstantValue(4646);
  provide(container.bind(Pool), {}, () => new Pool());
  provide(container.bind(Result), { pool: Pool, port: Port }, ({ pool, port }) => ({ sum: pool.size + port }));
  expect(container.get(Result)).toEqual({ sum: 4649 });
  expect(container.get(Result)).toBe(container.get(Result));
});

test.each([
  [[], { ports: [], host: undefined }],
  [[1, 2], { ports: [1, 2], host: undefined }],
])('injects the contributions %j, and undefined for an unbound optional token', (ports, expected) => {
  const container = new Container();
  for (const port of ports) container.bind(Port).toConstantValue(port);
  provide(container.bind(Result), { ports: many(Port), host: optional(Host) }, (deps) => deps);
  expect(container.get(Result)).toEqual(expected);
});

test('injects a named logger', () => {
  const container = new Container();
  const child = { ...silentLogger };
  container
    .bind(Logger)
    .toConstantValue({ ...silentLogger, named: (name) => (name === 'http' ? child : silentLogger) });
  provide(container.bind(Result), { logger: namedLogger('http') }, ({ logger }) => logger);
  expect(container.get(Result)).toBe(child);
});

test('names a required token that is not bound', () => {
  const container = new Container();
  provide(container.bind(Result), { host: Host }, (deps) => deps);
  expect(() => container.get(Result)).toThrow('test/Host');
});

test('infers literal types and mutable arrays from the token', () => {
  const Part = token<{ phase: 'work' | 'listen'; ports: number[]; run(port: number): number }>('test/Part');
  const container = new Container();
  container.bind(Port).toConstantValue(4646);
  provide(container.bind(Part), { port: Port }, ({ port }) => ({ phase: 'work', ports: [port], run: (by) => by + 1 }));
  expect(container.get(Part)).toMatchObject({ phase: 'work', ports: [4646] });
});

test('rejects a factory that does not fit its tokens at compile time', () => {
  const container = new Container();
  container.bind(Port).toConstantValue(4646);
  // @ts-expect-error -- a port is not a host
  provide(container.bind(Host), { port: Port }, ({ port }) => port);
  expect(container.get(Host)).toBe(4646);
});
