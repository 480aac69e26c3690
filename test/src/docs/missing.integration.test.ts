import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MISSING_TEMPLATE_FUNCTIONS } from '@steppe/domain/internal';
import { isTaskFunction } from '@steppe/template';
import { startDevAgent, type TestAgent } from '../kit/test-agent.js';
import { isPlaceholder } from './missing.js';

let started: TestAgent;
beforeAll(async () => {
  started = await startDevAgent({ tokens: {} });
});
afterAll(() => started.stop());

test('no template function that is listed as missing exists', () => {
  expect(Object.values(MISSING_TEMPLATE_FUNCTIONS).flat().filter(isTaskFunction)).toEqual([]);
});

test('no other route answers that it is not supported', async () => {
  const others = started.agent.routes.filter((route) => route.describes?.isRefused === true && !isPlaceholder(route));
  expect(others).not.toEqual([]);
  for (const { path, methods } of others) {
    const method = methods === 'any' ? 'GET' : (methods[0] ?? 'GET');
    const { status } = await started.request(path.replace(/:\w+\+?|\*/g, 'x'), { method, token: 'root' });
    expect([path, status]).not.toEqual([path, 501]);
  }
});
