import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { defineRoute, stream } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { MockServer } from '@steppe/testing';
import type { ErrorRequestHandler, Request, RequestHandler } from 'express';
import fc from 'fast-check';
import { ContainerModule } from 'inversify';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { ask, beforeApi, EXPRESSES, shakeHands } from './hosted-agent.js';

const NAME = '/v1/ext/test/name';
const CONDITIONS = ['always', 'staff', 'admin host'] as const;
const MOUNTS = ['handler', 'app', 'if', 'at'] as const;
const MIDDLEWARE = ['guard', 'fail', 'leave', 'rewrite', 'recover', 'error page', 'not found'] as const;
const NESTS = ['router', 'sub-app', 'virtual host', 'route'] as const;

interface Part {
  readonly kind: (typeof MOUNTS | typeof MIDDLEWARE | typeof NESTS)[number];
  readonly path: string;
  readonly when: (typeof CONDITIONS)[number];
  readonly agent: 0 | 1;
  readonly parts: readonly Part[];
}

const partOf = (kinds: readonly Part['kind'][], parts: fc.Arbitrary<readonly Part[]>): fc.Arbitrary<Part> =>
  fc.record({
    kind: fc.constantFrom(...kinds),
    path: fc.constantFrom('/', '/', '/cluster', '/cluster', '/other'),
    when: fc.constantFrom(...CONDITIONS),
    agent: fc.constantFrom(0, 1),
    parts,
  });

function partsOf(depth: number): fc.Arbitrary<readonly Part[]> {
  const leaves = [MOUNTS, MIDDLEWARE].map((kinds) => partOf(kinds, fc.constant([])));
  const nests = depth === 0 ? [] : [partOf(NESTS, partsOf(depth - 1))];
  return fc.array(fc.oneof(...leaves, ...nests), { minLength: 1, maxLength: 4 });
}

function answersWith(name: string): ContainerModule {
  const route = defineRoute({
    path: NAME,
    methods: ['GET'],
    acl: undefined,
    summary: 'Name the agent.',
    webSocket: true,
    handle: () => stream('text/plain', async (sink) => void sink.write(Buffer.from(`${name}\n`))),
  });
  return new ContainerModule(({ bind }) => void bind(HttpRouteContribution).toConstantValue({ routes: [route] }));
}

let agents: readonly [TestAgent, TestAgent];
beforeAll(async () => {
  agents = [
    await startServerAgent({ modules: [answersWith('first')] }),
    await startServerAgent({ modules: [answersWith('second'), beforeApi((_request, _response, next) => next())] }),
  ];
});
afterAll(() => Promise.all(agents.map((each) => each.stop())));

type Express = (typeof EXPRESSES)[number][1];

function build<Host extends { use(path: string, handler: RequestHandler | ErrorRequestHandler): unknown }>(
  express: Express,
  host: Host,
  parts: readonly Part[],
): Host {
  for (const part of parts) host.use(part.path, handlerOf(express, part));
  return host;
}

function handlerOf(express: Express, { kind, when, agent: at, parts }: Part): RequestHandler | ErrorRequestHandler {
  const { agent } = agents[at];
  const holds = ({ headers }: Request): boolean =>
    when === 'always' || (when === 'staff' ? 'x-staff' in headers : headers.host === 'admin.test');
  const either =
    (then: RequestHandler, otherwise: RequestHandler = pass): RequestHandler =>
    (request, response, next) =>
      (holds(request) ? then : otherwise)(request, response, next);
  const onError =
    (handler: RequestHandler): ErrorRequestHandler =>
    (_error, request, response, next) =>
      handler(request, response, next);
  const handlers = {
    handler: () => agent.requestHandler,
    app: () => agent.app,
    if: () => either((request, response, next) => agent.requestHandler(request, response, next)),
    at: () => either(agent.requestHandlerAt('/cluster')),
    guard: () => either(pass, answer(401)),
    fail: () => either(pass, (_request, _response, next) => next(Object.assign(new Error('no'), { status: 403 }))),
    leave: () => either(pass, (_request, _response, next) => void setImmediate(() => next('router'))),
    rewrite: () => either(swapPrefix),
    recover: () => onError(pass),
    'error page': () => onError(answer(418)),
    'not found': () => answer(404),
    router: () => build(express, express.Router(), parts),
    'sub-app': () => build(express, express(), parts),
    'virtual host': () => either(build(express, express(), parts)),
    route: () =>
      express.Router().all(
        /^/,
        either(pass, (_request, _response, next) => next('route')),
        build(express, express.Router(), parts),
      ),
  };
  return handlers[kind]();
}

const pass: RequestHandler = (_request, _response, next) => next();
const answer =
  (status: number): RequestHandler =>
  (_request, response) =>
    void response.status(status).send('of the host');
const swapPrefix: RequestHandler = (request, _response, next) => {
  request.url = request.url.replace(/^\/(cluster|other)/, (_, name) => (name === 'other' ? '/cluster' : '/other'));
  next();
};

/** Errors that no handler takes have a plain text in place of the stack that Express sends. */
const outcomeOf = ({ status, body }: Awaited<ReturnType<typeof ask>>): string =>
  `${status === 101 ? 200 : status} ${status === 403 ? '' : body.trim()}`;

const CALLERS: readonly Record<string, string>[] = [{}, { 'x-staff': '1' }, { Host: 'admin.test' }];

test.each(EXPRESSES)('on %s, a handshake ends up where a request does', async (_, express) => {
  const { url, raw } = await MockServer.start();
  const target = `${url}/cluster${NAME}`;
  const seen = new Set<string>();
  const property = fc.asyncProperty(partsOf(2), fc.boolean(), async (parts, isWrapped) => {
    const app = build(express, express(), parts);
    raw.removeAllListeners('request').removeAllListeners('upgrade');
    raw.on('request', isWrapped ? (request, response) => void app(request, response) : app);
    for (const { agent } of agents) raw.on('upgrade', agent.upgradeHandlerAt('/cluster', app));
    // The handshakes come first, so that nothing can be learnt from requests.
    const handshakes = await Promise.all(CALLERS.map((headers) => shakeHands(target, headers)));
    const requests = await Promise.all(CALLERS.map((headers) => ask(target, { headers })));
    expect(handshakes.map(outcomeOf)).toEqual(requests.map(outcomeOf));
    for (const { status, body } of handshakes) seen.add(status === 101 ? body : String(status));
  });
  await fc.assert(property, { numRuns: 120 });
  expect([...seen]).toEqual(expect.arrayContaining(['first', 'second', '401', '403', '404']));
});
