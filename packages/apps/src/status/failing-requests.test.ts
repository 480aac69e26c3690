import { expect, test } from '@jest/globals';
import { withFailingRequests, type FailingApps } from './failing-requests.js';

const OWN = { Namespace: 'default', App: 'shop', Requests: 40, Failures: 39, Seconds: 60 };

test.each<[string, readonly string[], FailingApps, string]>([
  ['healthy', ['a.test'], [{ ...OWN, Namespace: 'other' }], 'healthy'],
  ['healthy', [], [OWN], 'degraded'],
  ['failing', ['a.test'], [OWN], 'failing'],
  ['healthy', ['a.test'], 'no answer', 'unknown'],
  ['healthy', [], 'no answer', 'healthy'],
])('a %s app with the domains %j and the failing apps %j is %s', (Health, Domains, failing, expected) => {
  const app = { Name: 'shop', Namespace: 'default', Health, Domains, Problems: [] };
  expect(withFailingRequests(app, failing).Health).toBe(expected);
});
