import { describe, expect, test } from '@jest/globals';
import { hubConsole } from '../adapters/hub-console.js';
import { createLogStream } from '../create-log-stream.js';

function fail(): never {
  throw new Error('no');
}
const nest = (depth: number, wrap: (inner: unknown) => unknown, leaf = 'a b'): unknown =>
  Array.from({ length: depth }).reduce(wrap, leaf);
const withGetter = <T extends object>(object: T): T =>
  Object.defineProperty(object, 'bad', { get: fail, enumerable: true });
const endless = (): object => ({ toJSON: endless });
const revoked = Proxy.revocable({}, {});
revoked.revoke();
const graph: object[] = [];
for (let n = 0; n < 30; n += 1) graph.push({});
for (const node of graph) Object.assign(node, graph);

describe.each([true, false])('json: %s', (json) => {
  function start() {
    const lines: string[] = [];
    return { lines, ...createLogStream({ json, output: { write: (line) => lines.push(line) } }) };
  }

  test.each<[string, () => unknown, string]>([
    ['a getter', () => withGetter({}), '[unreadable]'],
    ['a getter of an error', () => withGetter(new Error('e')), '[unreadable]'],
    ['a revoked proxy', () => revoked.proxy, '[unreadable]'],
    ['a proxy without keys', () => new Proxy({}, { ownKeys: fail }), '[unreadable]'],
    ['deep objects', () => nest(20_000, (inner) => ({ inner })), '[too deep]'],
    ['deep lists', () => nest(20_000, (inner) => ['a b', inner]), '[too deep]'],
    ['an endless toJSON', endless, '[too deep]'],
    ['a dense graph', () => graph[0], '[circular]'],
    ['shared branches', () => nest(60, (a) => ({ a, b: a }), 'x'.repeat(4e7)), '[too large]'],
    ['a sparse list', () => Object.assign([], { length: 1e9 }), '[too large]'],
  ])('%s costs no other value', (_title, create, shown) => {
    const { logger, lines } = start();
    const fields = { bad: create(), error: new Error('e'), id: 'kept' };
    logger.info('m', fields);
    logger.with(fields).info('m');
    for (const line of lines) for (const part of [shown, 'kept', 'error.stack']) expect(line).toContain(part);
    logger.info(fields.bad as never, fields.bad as never);
    expect(lines.map((line): unknown => json && JSON.parse(line))).toHaveLength(3);
  });

  test('a getter among the fields, a failing subscriber and a failing conversion cost no line', () => {
    const { logger, hub, lines } = start();
    hub.subscribe({ level: 'info', onReadable: fail });
    const next = hub.subscribe({ level: 'info', json });
    logger.with(withGetter({ a: 'one' })).info('m', withGetter({ z: 'two' }));
    hubConsole(logger).info('%j', 1n);
    expect(lines[0]).toMatch(/one.*\[unreadable\].*two/);
    expect(next.size).toBe(2);
  });
});
