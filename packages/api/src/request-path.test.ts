import { expect, test } from '@jest/globals';
import { requestPath } from './request-path.js';

test.each([
  ['/v1/job/{id}', { id: 'a/b' }, '/v1/job/a%2Fb'],
  ['/v1/var/{path}', { path: 'a/b c' }, '/v1/var/a/b%20c'],
  ['/v1/var/{path}', { path: 'a/../b' }, '/v1/var/a%2F..%2Fb'],
  ['/v1/var/{path}', { path: '/a' }, '/v1/var/%2Fa'],
])('%s with %j is %s', (template, parameters, path) => {
  expect(requestPath(template, parameters)).toBe(path);
});
