import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { apiError, defineRoute, json, shapes } from '@steppe/agent';
import { HttpRouteContribution } from '@steppe/agent/di';
import { JOB_WIRE } from '@steppe/domain';
import { ContainerModule } from 'inversify';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';

const rule = shapes.named('Rule', { ...shapes.objectOf({ Max: shapes.INTEGER }), additionalProperties: false });
const body = shapes.objectOf(
  { On: shapes.FLAG },
  { Mode: shapes.orNull(shapes.oneOf('a', 'b')), Rules: shapes.listOf(rule), Job: shapes.accepted(JOB_WIRE) },
);

const echo = (path: string, options: { bodyIsOptional?: boolean; validatesOwnBody?: boolean } = {}) =>
  defineRoute({
    path,
    methods: ['GET', 'PUT'],
    summary: 'Returns its body.',
    describes: { body, reply: shapes.ANYTHING, bodyIsOptional: options.bodyIsOptional ?? false },
    validatesOwnBody: options.validatesOwnBody ?? false,
    acl: { requires: ['AgentRead'], tokenErrors: 'plain' },
    handle: async (request) => {
      if (request.query.get('refuse') !== '') throw apiError('BAD_REQUEST', 'not today');
      return json((await request.body()).length === 0 ? 'empty' : await request.json());
    },
  });

let agent: TestAgent;
beforeAll(async () => {
  const routes = [
    echo('/v1/strict'),
    echo('/v1/optional', { bodyIsOptional: true }),
    echo('/v1/own', { validatesOwnBody: true }),
  ];
  const module = new ContainerModule(({ bind }) => void bind(HttpRouteContribution).toConstantValue({ routes }));
  agent = await startServerAgent({ modules: [module], tokens: {} });
});
afterAll(() => agent.stop());

const put = async (path: string, text: string | Buffer, token = 'root') => {
  const reply = await agent.request(path, { method: 'PUT', body: text, token });
  return `${reply.status} ${reply.text.trim()}`;
};

test.each([
  ['{"On":"perhaps"}', 'invalid request body: On: type "string" is invalid. Expected "boolean"'],
  ['{}', 'invalid request body: does not have required property "On"'],
  ['[]', 'invalid request body: type "array" is invalid. Expected "object"'],
  ['{"On":true,"Mode":"c"}', 'invalid request body: Mode: does not match any of ["a","b"]'],
  ['{"On":true,"Rules":[{"Max":1},{"Max":1.5}]}', 'invalid request body: Rules.1.Max: type "number" is invalid'],
  ['{"On":true,"Rules":[{"Max":1,"Mxa":2}]}', 'invalid request body: Rules.0.Mxa: unknown field'],
  ['{"On":true,"Job":{"Priority":"high"}}', 'invalid request body: Job.Priority: type "string" is invalid'],
  ['{"On":true,"Rules":[{"Max":1,"\\ud800":2}]}', 'invalid request body'],
  ['{"On":', 'invalid JSON'],
  ['', 'Request body is empty'],
])('the body %s is refused before the handler runs', async (text, message) => {
  expect(await put('/v1/strict', text)).toContain(`400 ${message}`);
});

test.each([
  ['UTF-8', Buffer.from('{"On":true}')],
  ['UTF-8 with a byte order mark', Buffer.from('\ufeff{"On":true}')],
  ['UTF-16', Buffer.from('\ufeff{"On":true}', 'utf16le')],
])('a valid body in %s reaches the handler', async (_, bytes) => {
  expect(await put('/v1/strict', bytes)).toBe('200 {"On":true}');
});

test('a read and an optional body need none, but one that is sent is checked', async () => {
  expect((await agent.request('/v1/strict', { token: 'root' })).status).toBe(200);
  expect(await put('/v1/optional', '')).toBe('200 "empty"');
  expect(await put('/v1/optional', '{"On":1}')).toContain('400 ');
});

test('permissions come first, and a handler can validate and refuse by itself', async () => {
  expect(await put('/v1/strict', '{}', '')).toBe('403 Permission denied');
  expect(await put('/v1/own', '{"on":1}')).toBe('200 {"on":1}');
  expect(await put('/v1/own?refuse=1', '{}')).toBe('400 not today');
});

test('every built-in route keeps the lenient decoding of Nomad', () => {
  const checked = agent.agent.routes.filter(
    ({ describes, validatesOwnBody, webSocket }) =>
      describes?.body !== undefined && validatesOwnBody !== true && webSocket !== true,
  );
  expect(checked.map(({ path }) => path).toSorted()).toEqual(['/v1/optional', '/v1/strict']);
});

test('every built-in route with a body has its decoder in its contract', () => {
  const withoutDecoder = agent.agent.routes.filter(
    ({ describes, body, webSocket }) => describes?.body !== undefined && body === undefined && webSocket !== true,
  );
  expect(withoutDecoder.map(({ path }) => path).toSorted()).toEqual(['/v1/optional', '/v1/own', '/v1/strict']);
});
