import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { Validator } from '@seriousme/openapi-schema-validator';
import { apiDocument } from '@steppe/agent-core/internal';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';

let agent: TestAgent;
beforeAll(async () => {
  agent = await startDevAgent();
});
afterAll(() => agent.stop());

test('/v1/openapi.json is valid OpenAPI 3.1', async () => {
  const document = (await agent.request('/v1/openapi.json')).json();
  const validator = new Validator();
  expect(await validator.validate(document)).toEqual({ valid: true });
  expect(validator.version).toBe('3.1');
});

test('every route says what it takes and returns', () => {
  const silent = agent.agent.routes.filter(({ describes }) => describes === undefined);
  expect(silent.map(({ methods, path }) => `${String(methods)} ${path}`)).toEqual([]);
});

test('every request has a name of its own', () => {
  const { paths } = apiDocument(agent.agent.routes);
  const ids = Object.values(paths).flatMap((methods) => Object.values(methods).map((each) => each['operationId']));
  expect(new Set(ids).size).toBe(ids.length);
});

test('every operation has a successful reply', () => {
  const failing = Object.entries(apiDocument(agent.agent.routes).paths).flatMap(([path, methods]) =>
    Object.entries(methods)
      .filter(([, { responses }]) => !Object.keys(responses as object).some((status) => /^[12]/.test(status)))
      .map(([method]) => `${method} ${path}`),
  );
  expect(failing).toEqual([]);
});

test('the routes that the document omits always fail', async () => {
  const refused = agent.agent.routes.filter(({ describes }) => describes?.isRefused === true);
  expect(refused.map(({ path }) => path)).toContain('/v1/quotas');
  expect(Object.keys(apiDocument(agent.agent.routes).paths)).not.toContain('/v1/quotas');
  for (const { path, methods } of refused) {
    for (const method of methods === 'any' ? ['GET', 'PUT'] : methods) {
      const { status } = await agent.request(path.replace(/:\w+\+?|\*/g, 'x'), { method });
      expect({ method, path, hasFailed: status >= 400 }).toEqual({ method, path, hasFailed: true });
    }
  }
});
