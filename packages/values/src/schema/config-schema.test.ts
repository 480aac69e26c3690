import { expect, test } from '@jest/globals';
import { describeIssue } from './config-schema.js';

test.each([
  [{ mount: [{ path: '/' }] }, '0', 'config.mount is a list, but the schema expects an object'],
  [{ mount: { pat: '/' } }, 'pat', 'config.mount.pat is not known'],
])('an unknown key in %j', (config, key, text) => {
  const issue = { message: `Invalid key: Expected never but received "${key}"`, path: [{ key: 'mount' }, { key }] };
  expect(describeIssue(issue, config)).toBe(text);
});
