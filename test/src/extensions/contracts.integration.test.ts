import { beforeAll, describe, expect, test } from '@jest/globals';
import { many, provide } from '@steppe/extension';
import { Startable } from '@steppe/runtime/di';
import { createServerAgent } from '@steppe/server';
import { ContainerModule, type ContainerModuleLoadOptions } from 'inversify';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { ROWS, type Row } from './contribution-rows.js';

type Methods = Readonly<Record<string, (...args: unknown[]) => unknown>>;

/** Members that are one of two alternatives. */
const ALTERNATIVES = new Set(['url', 'score']);

function compose(load: (options: ContainerModuleLoadOptions) => void): void {
  const extensions = [{ name: 'acme', module: '', config: {}, modules: [new ContainerModule(load)] }];
  createServerAgent({ dev: true, settings: { logLevel: 'off' }, extensions });
}

/** Composes an agent with one contribution for each token. @returns them as the agent's services get them */
function contributeAll(values: ReadonlyMap<unknown, unknown>, { isAlias = false } = {}): ReadonlyMap<unknown, Methods> {
  const collected = new Map<unknown, Methods>();
  compose(({ bind }) => {
    for (const [token, value] of values) {
      const [point, own] = [token as symbol, Symbol('own')];
      bind(isAlias ? own : point).toConstantValue(value);
      if (isAlias) bind(point).toService(own);
      if (token === Startable) continue;
      provide(bind(Startable), { all: many(point) }, ({ all }) => {
        collected.set(token, all.at(-1) as Methods);
        const name = `collector-${collected.size}`;
        return { name, phase: 'work', start: async () => undefined, stop: async () => undefined };
      });
    }
  });
  return collected;
}

const contribute = (token: unknown, value: unknown, { isAlias = false } = {}): Methods =>
  contributeAll(new Map([[token, value]]), { isAlias }).get(token) as Methods;

class Own {
  readonly #count = 1;
  count(): number {
    return this.#count;
  }
}

// Composing an agent is dear, so the contributions that do not stop it share one.
let instances: ReadonlyMap<unknown, Methods>;
let withWrongResults: ReadonlyMap<unknown, Methods>;
beforeAll(() => {
  const asInstances = Object.entries(ROWS).map(([point, { token, valid }]) => {
    const more = point === 'ErrorTable' ? {} : { orders: 1, closed: false };
    return [token, Object.freeze(Object.assign(new Own(), valid, more))] as const;
  });
  instances = contributeAll(new Map(asInstances));
  const misbehaving = Object.values(ROWS).map(({ token, valid, results = {} }) => {
    const methods = Object.entries(results).map(([method, [result]]) => [method, () => result] as const);
    return [token, { ...valid, ...Object.fromEntries(methods) }] as const;
  });
  withWrongResults = contributeAll(new Map(misbehaving), { isAlias: true });
});

test('every contribution point has a row', () => {
  const sources = ['packages', 'apps'].flatMap((parent) =>
    readdirSync(join(root, parent)).flatMap((name) =>
      readdirSync(join(root, parent, name, 'src'), { recursive: true, encoding: 'utf8' })
        .filter((file) => /^[^.]+\.ts$/.test(file))
        .map((file) => readFileSync(join(root, parent, name, 'src', file), 'utf8')),
    ),
  );
  const points = Array.from(
    sources.join('').matchAll(/\b(?:many|getAll(?:Async)?)\((?:tokens\.)?([A-Z]\w+)\)/g),
    ([, name]) => name,
  );
  // Agents ignore commands: own-commands.test.ts of the command line has their table. Extensions cannot import the probes.
  expect(new Set([...Object.keys(ROWS), 'CliCommand', 'IsolationProbe'])).toEqual(new Set(points));
});

describe.each(Object.entries(ROWS))('%s', (point, { token, valid, mistakes = {}, results = {} }) => {
  const named = (message: string): Error =>
    expect.objectContaining({
      message: expect.stringMatching(
        new RegExp(`extension "acme": ${point}.*${message.replaceAll(/[?()[\]]/g, '\\$&')}`),
      ),
    }) as unknown as Error;

  test('may be an instance of a class with more members', () => {
    const collected = instances.get(token) as Methods;
    if (token !== Startable) expect([collected instanceof Own, collected['count']?.()]).toEqual([true, 1]);
  });

  test('must be an object, also behind an alias', () => {
    expect(() => contribute(token, 'text', { isAlias: true })).toThrow(named('must be an object, but is a string'));
  });

  test('needs each of its members', () => {
    for (const member of Object.keys(valid).filter((each) => !ALTERNATIVES.has(each))) {
      const { [member]: _, ...others } = valid;
      expect(() => contribute(token, others)).toThrow(named(`${member} must be`));
    }
  });

  for (const [message, members] of Object.entries(mistakes)) {
    test(`stops the start: ${message}`, () => {
      expect(() => contribute(token, { ...valid, ...members })).toThrow(named(message));
    });
  }

  for (const [method, [, message]] of Object.entries(results)) {
    test(`fails the call: ${message}`, async () => {
      const collected = withWrongResults.get(token) as Methods;
      await expect(async () => collected[method]?.({})).rejects.toThrow(named(message));
    });
  }
});

test.each([
  ['a token is undefined', undefined],
  ['"HealthCheck" is a string; import the token', 'HealthCheck'],
])('a wrong token stops the start: %s', (message, token) => {
  expect(() => contribute(token, {})).toThrow(`extension "acme": ${message}`);
});

test('a duplicate key names the extensions that contribute to its point', () => {
  const { token, valid } = ROWS['TaskLogSink'] as Row;
  const twice = ({ bind }: ContainerModuleLoadOptions): void => {
    for (const sink of [{ ...valid }, { ...valid }]) bind(token as symbol).toConstantValue(sink);
  };
  expect(() => compose(twice)).toThrow(/share the key "acme".*; TaskLogSink is bound by extension "acme"/);
});

test.each([
  ['StateTable', { name: 'jobs' }, 'two tables have the same name, "jobs"'],
  ['EventSubscriber', { topics: ['job'] }, 'unknown topic "job"'],
  ['EventSubscriber', { timeoutMs: 0 }, 'timeoutMs must be a number from 1'],
])('an error of the service that collects %s names the extension: %j', (point, members, message) => {
  const { token, valid } = ROWS[point] as Row;
  expect(() => contribute(token, { ...valid, ...members })).toThrow(
    new RegExp(`${message}.*; ${point} is bound by extension "acme"`),
  );
});

test.each([{ orders: 0 }, { orders: 5, order: undefined }])('state may resemble a member: %j', (state) => {
  const { token, valid } = ROWS['HealthCheck'] as Row;
  expect(contribute(token, { ...valid, ...state })['orders']).toBe(state.orders);
});

test('an activation must return something', () => {
  expect(() => compose(({ onActivation }) => onActivation<unknown>(Startable, () => undefined))).toThrow(
    'extension "acme": onActivation of @steppe/runtime/Startable must return the instance',
  );
});

test('a plain object may keep state beside its methods', () => {
  const sink = { closed: false, lines: [], write: () => undefined };
  expect(contribute(ROWS['LogSink']?.token, sink)).toBe(sink);
});
