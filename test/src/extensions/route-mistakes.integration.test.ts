import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { apiError, chunks, json, stream } from '@steppe/agent';
import { ExpressContribution, HealthCheck, HttpRouteContribution } from '@steppe/agent/di';
import { devAgentConfig } from '@steppe/config';
import { checkedByHandler } from '@steppe/http';
import { AGENT_READ } from '@steppe/http/internal';
import { eventually, ownLoopbackHost } from '@steppe/testing';
import type { Express } from 'express';
import { ContainerModule } from 'inversify';
import { startEmbeddedAgent, type EmbeddedAgent } from '../kit/embedded-agent.js';
import { ObservedClock } from '../kit/observed-clock.js';

const ORIGIN = 'modules[1]';
const [WARNING_MS, LIMIT_MS] = [30_000, 900_000];
const never = (): Promise<never> => new Promise(() => undefined);
const throwing = (error: unknown) => (): never => {
  throw error;
};
const circular: Record<string, unknown> = {};
circular['self'] = circular;

class Point {
  readonly x = 1;
  twice(): number {
    return 2 * this.x;
  }
}

const HANDLERS: Readonly<Record<string, () => unknown>> = {
  cycle: () => json(circular),
  promise: () => json(Promise.resolve(1)),
  map: () => json({ items: [new Map([[1, 2]])] }),
  nan: () => json({ mean: Number.NaN }),
  valid: () => json({ at: new Date(0), big: 1n, none: undefined, point: new Point(), raw: Buffer.from('a') }),
  null: throwing(null),
  rejected: async () => throwing(undefined)(),
  bare: throwing(Object.create(null)),
  error: throwing(new Error('no disk')),
  coded: throwing(apiError('BAD_REQUEST', 'no name')),
  code: () => apiError('NOPE' as 'NO_LEADER'),
  header: () => json(1, { 'X-A': 'a\nb' }),
  chunks: () => chunks([1] as never, {}),
  stream: () => stream('text/plain', async (sink) => void sink.write(1 as never)),
  never,
};

const module = new ContainerModule(({ bind }) => {
  const route = (name: string, acl: unknown, handle: unknown = never): object => ({
    path: `/v1/acme/${name}`,
    methods: ['GET'],
    acl,
    handle,
  });
  const passed = { requires: [{ label: 'nothing', of: () => undefined }] };
  const routes = Object.entries(HANDLERS).map(([name, handle]) => route(name, passed, handle));
  bind<unknown>(HttpRouteContribution).toConstantValue({ routes: [...routes, route('open', undefined)] });
  bind<unknown>(HttpRouteContribution).toConstantValue({
    routes: [route('empty', { requires: [] }), route('read', AGENT_READ), route('later', checkedByHandler('own'))],
  });
  bind(HealthCheck).toConstantValue({ name: 'disk', role: 'server', order: -100, check: throwing('full') });
  bind(ExpressContribution).toConstantValue({
    order: -1,
    mount: (app: Express) => void app.use('/stuck', never).use('/broken', throwing(new Error('no session'))),
  });
});

const host = ownLoopbackHost();
const clock = new ObservedClock();
let embedded: EmbeddedAgent;

const linesWith = (text: string): string[] => embedded.log.filter((line) => line.includes(text));
const logged = (...parts: string[]): Promise<void> =>
  eventually(() =>
    expect(linesWith(ORIGIN).filter((line) => parts.every((part) => line.includes(part)))).not.toEqual([]),
  );

async function get(path: string, signal: AbortSignal | null = null): Promise<[number, string]> {
  const response = await fetch(`http://${host}:4646${path}`, { headers: { Connection: 'close' }, signal });
  return [response.status, await response.text()];
}

beforeAll(async () => {
  const settings = { bindAddr: host, logLevel: 'info', acl: { enabled: true }, client: { enabled: false } };
  const config = devAgentConfig(settings);
  embedded = await startEmbeddedAgent({ app: 'server', config, clock, modules: [module], machine: {} });
});
afterAll(() => embedded.agent.stop());
// Refills the budget of repeated log messages.
beforeEach(() => clock.shift(10_000));

test('one warning lists the routes that anyone may call', () => {
  expect(linesWith('anyone may call')).toEqual([
    expect.stringMatching(/modules\[1\].* routes="GET \/v1\/acme\/open, GET \/v1\/acme\/empty"/),
  ]);
});

describe('a handler', () => {
  test.each([
    ['cycle', 'handle().value.self cannot be sent as JSON, because it is a circular reference'],
    ['promise', 'handle().value cannot be sent as JSON, because it is an instance of Promise'],
    ['map', 'handle().value.items[0] cannot be sent as JSON, because it is an instance of Map'],
    ['nan', 'handle().value.mean cannot be sent as JSON, because it is NaN'],
    ['null', 'handle() threw null instead of an Error'],
    ['rejected', 'handle() threw undefined instead of an Error'],
  ])('is named in the reply: %s', async (name, text) => {
    expect(await get(`/v1/acme/${name}`)).toEqual([
      500,
      `${ORIGIN}: HttpRouteContribution: route /v1/acme/${name}: ${text}`,
    ]);
  });

  test('may send dates, bytes and instances with fields', async () => {
    const body = '{"at":"1970-01-01T00:00:00.000Z","big":1,"point":{"x":1},"raw":"YQ=="}';
    expect(await get('/v1/acme/valid')).toEqual([200, body]);
  });

  test.each([
    ['error', 'no disk', 'route-mistakes.integration.test.ts'],
    ['bare', 'an object that is not an Error', 'not an Error'],
    ['code', 'unknown error code "NOPE"', 'stack='],
    ['header', 'failed to send the response', 'X-A'],
  ])('is named in the log: %s', async (name, text, detail) => {
    expect(await get(`/v1/acme/${name}`)).toEqual([500, expect.stringMatching(`^${text}`)]);
    await logged('request failed', `route=/v1/acme/${name}`, detail);
  });

  test('keeps the status and text of an error with a code', async () => {
    expect(await get('/v1/acme/coded')).toEqual([400, 'no name']);
  });

  test.each(['chunks', 'stream'])('that writes a number is named in the log: %s', async (name) => {
    await get(`/v1/acme/${name}`).catch(() => undefined);
    await logged('reply failed after it had begun', `route=/v1/acme/${name}`);
  });

  test.each([
    ['?index=1', 0],
    ['', 1],
  ])('that never answers is ended, and gets a warning unless it blocks: "%s"', async (query, warnings) => {
    const reply = get(`/v1/acme/never${query}`);
    await eventually(() => expect(clock.has(LIMIT_MS)).toBe(true));
    if (clock.has(WARNING_MS)) await clock.fire(WARNING_MS);
    await clock.fire(LIMIT_MS);
    expect(await reply).toEqual([500, `${ORIGIN}: route /v1/acme/never has not answered within 15 minutes`]);
    expect(linesWith('route has not answered yet')).toHaveLength(warnings);
  });
});

test('middleware that throws is named in the log', async () => {
  expect(await get('/broken')).toEqual([500, 'Internal Server Error']);
  await logged('request failed', 'path=/broken', 'no session', 'stack=');
});

test('middleware that never answers gets a warning', async () => {
  const caller = new AbortController();
  const reply = get('/stuck', caller.signal).catch(() => undefined);
  await eventually(async () => {
    if (clock.has(WARNING_MS)) await clock.fire(WARNING_MS);
    expect(linesWith('neither answered nor called next()')).toEqual([
      expect.stringMatching(/modules\[1\].*path=\/stuck/),
    ]);
  });
  caller.abort();
  await reply;
});

test('a health check that throws is named', async () => {
  await eventually(async () => {
    const [, text] = await get('/v1/agent/health');
    expect(text).toContain(`${ORIGIN}: HealthCheck \\"disk\\": check() failed: full`);
  });
});
