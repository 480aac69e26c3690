import { expect, test } from '@jest/globals';
import type { App, IngressStatus, JobHealth } from '@steppe/api';
import { appHealth, healthFinder } from './app-health.js';

const RELEASE = { Version: 3, Time: 10, Outcome: 'deployed' };
const TASK = { Name: 'report', Problem: '' };
const FAILING = { Status: 'failing', Reason: 'Exit Code: 1' };

test.each<[string, string, object, object]>([
  ['healthy', '', {}, { 'shop/run': FAILING, 'shop/release': { ...FAILING, SubmitTime: 9 } }],
  ['failing', 'Exit Code: 1', {}, { shop: FAILING }],
  ['degraded', 'Cron task "report": Exit Code: 1', {}, { 'shop/cron-report': FAILING }],
  ['degraded', 'Cron task "report": refused', { CronTasks: [{ ...TASK, Problem: 'refused' }] }, {}],
  ['degraded', 'Pre-deploy step: Exit Code: 1', {}, { 'shop/release': { ...FAILING, SubmitTime: 11 } }],
  ['degraded', 'The last release failed and was reverted', { Releases: [{ ...RELEASE, Automatic: true }] }, {}],
  ['unknown', 'The health of one of its jobs is not known', {}, { 'shop/cron-report': { Namespace: 'other' } }],
  ['not deployed', '', { Releases: [] }, {}],
  ['stopped', '', { Stopped: true }, {}],
])('an app is %s: %s', (status, reason, changes, jobs) => {
  const app = { Name: 'shop', Namespace: 'default', Releases: [RELEASE], CronTasks: [TASK], Domains: [], ...changes };
  const healths = Object.entries({ shop: {}, 'shop/cron-report': {}, ...jobs }).map(
    ([ID, health]) => ({ ID, Namespace: 'default', Status: 'healthy', ...health }) as JobHealth,
  );
  expect(appHealth(app as unknown as App, healthFinder(healths))).toMatchObject({ status, reason });
});

const OWN = { Name: 'a.test', Namespace: 'default', App: 'shop' };

test.each<[string, string, object | undefined]>([
  ['healthy', '', {}],
  ['unknown', 'not known', undefined],
  ['degraded', 'No ingress', { Namespaces: [] }],
  ['degraded', 'not running', { Address: '' }],
  ['degraded', 'another app', { Domains: [{ ...OWN, Taken: true }] }],
  ['degraded', 'share', { Shares: [{ Namespace: 'default', LeftOut: [{ Job: 'shop', Domains: 1 }] }] }],
  ['degraded', 'no certificate', { Uncertified: ['a.test'] }],
])('an app with a domain is %s: %s', (status, reason, changes) => {
  const app = { Name: 'shop', Namespace: 'default', Releases: [RELEASE], CronTasks: [], Domains: ['a.test'] };
  const ingress = changes && { Address: '192.0.2.1', Namespaces: ['default'], Domains: [OWN], ...changes };
  const find = () => ({ Status: 'healthy' }) as JobHealth;
  expect(appHealth(app as unknown as App, find, ingress as IngressStatus | undefined, [])).toMatchObject({
    status,
    reason: expect.stringContaining(reason),
  });
});

test.each([
  ['degraded', [{ Namespace: 'default', App: 'shop', Requests: 40, Failures: 39, Seconds: 60 }]],
  ['unknown', undefined],
])('an app is %s if the failing apps are %j', (status, failing) => {
  const app = { Name: 'shop', Namespace: 'default', Releases: [RELEASE], CronTasks: [], Domains: ['a.test'] };
  const ingress = { Address: '192.0.2.1', Namespaces: ['default'], Domains: [OWN] } as unknown as IngressStatus;
  const find = () => ({ Status: 'healthy' }) as JobHealth;
  expect(appHealth(app as unknown as App, find, ingress, failing).status).toBe(status);
});
