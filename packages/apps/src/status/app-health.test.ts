import { expect, test } from '@jest/globals';
import type { App, JobHealth } from '@steppe/api';
import { absentApp } from '../record/app-state.js';
import { judgeApp } from './app-health.js';

const RELEASE = { Version: 1, Time: 5, Outcome: 'deployed' };
const REVERTED = [
  { ...RELEASE, Version: 2, Automatic: true },
  { ...RELEASE, Outcome: 'failed', Description: 'why' },
];
const FAILING = { Status: 'failing', Reason: 'why', SubmitTime: 6 };
const cron = (changes: object = {}) => ({ CronTasks: [{ Name: 'sums', Paused: false, Problem: '', ...changes }] });

test.each<[string, object, object, RegExp]>([
  ['a failing process', {}, { shop: FAILING }, /^failing,why$/],
  ['a reverted release', { Releases: REVERTED }, {}, /^degraded,Release 1 has failed: why$/],
  [
    'a reverted release that its job explains',
    { Releases: REVERTED },
    { shop: { Status: 'degraded', Reason: 'crash', DeploymentID: 'failed' } },
    /^degraded,crash$/,
  ],
  ['a failed step', {}, { 'shop/release': FAILING }, /^degraded,The pre-deploy step .*why$/],
  ['a failed step before its release', {}, { 'shop/release': { ...FAILING, SubmitTime: 4 } }, /^healthy$/],
  ['a failed first step', { Releases: [] }, { 'shop/release': FAILING }, /^undeployed,.*why$/],
  ['a step that hangs', {}, { 'shop/release': { JobStatus: 'running', SubmitTime: 6 } }, /^degraded,.*over an hour/],
  [
    'a step that has just begun',
    {},
    { 'shop/release': { JobStatus: 'running', SubmitTime: Date.now() * 1e6 } },
    /^healthy$/,
  ],
  ['a failing cron task', cron(), { 'shop/cron-sums': FAILING }, /^degraded,.*sums is failing: why$/],
  [
    'a cron task that took too long',
    cron(),
    {
      'shop/cron-sums': {
        ...FAILING,
        Reason: 'exceeded max_run_duration',
        Cause: { Kind: 'timeout', Summary: '', Output: '' },
      },
    },
    /^degraded,.*its "timeout"$/,
  ],
  ['a paused cron task', cron({ Paused: true }), {}, /^degraded,.*paused/],
  ['a refused cron task', cron({ Problem: 'why' }), {}, /^degraded,.*why$/],
  ['a stop', { ...cron({ Paused: true }), Stopped: true }, {}, /^stopped$/],
  ['no evidence', {}, { shop: undefined }, /^unknown$/],
])('the health of an app with %s', (_, changes, jobs, expected) => {
  const record = {
    ...absentApp('default', { name: 'shop', caller: 'command' }).record,
    Releases: [RELEASE],
    ...changes,
  } as unknown as App;
  const all = { shop: { Status: 'healthy' } as JobHealth, ...jobs };
  const { Health, Problems } = judgeApp(record, new Map(Object.entries(all)));
  expect([Health, ...Problems.map(({ Message }) => Message)].join()).toMatch(expected);
});
