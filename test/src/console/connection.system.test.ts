import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { StateStore } from '@steppe/state';
import { JOB_VERSIONS, jobKey, JOBS, jobVersionKey } from '@steppe/state';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import type { SchedulingAgent } from '../api/scheduling-agent.js';
import { jobOf, startSchedulingAgent } from '../api/scheduling-agent.js';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { root } from '../workspace/workspace-dirs.js';
import { ConsoleBrowser } from './console-page.js';
import { PrefixProxy } from './prefix-proxy.js';

const JOB_COUNT = 10_000;
const MAX_FIRST_PAGE_BYTES = 300_000;
/** A phone far from the next mast. */
const SLOW = { offline: false, latency: 300, downloadThroughput: 100_000, uploadThroughput: 50_000 };

/** Writes copies of a job into the state, because registering each takes milliseconds. */
async function copyJob(state: StateStore, id: string): Promise<void> {
  const key = { namespace: 'default', id };
  const job = state.snapshot().get(JOBS, jobKey(key));
  const version = state.snapshot().get(JOB_VERSIONS, jobVersionKey(key, 0));
  if (job === undefined || version === undefined) throw new Error(`no job ${id}`);
  await state.transact((tx) => {
    for (let n = 1; n < JOB_COUNT; n += 1) {
      const name = `job-${String(n).padStart(4, '0')}`;
      tx.put(JOBS, { ...job, id: name });
      tx.put(JOB_VERSIONS, { ...version, id: name, name });
    }
  });
}

/** Counts what a page loads from now on, as it was sent. */
async function countBytes(page: Page): Promise<() => number> {
  const session = await page.context().newCDPSession(page);
  let total = 0;
  session.on('Network.loadingFinished', ({ encodedDataLength }) => void (total += encodedDataLength));
  await session.send('Network.enable');
  await session.send('Network.emulateNetworkConditions', SLOW);
  return () => total;
}

/** A script that shows or hides a page, as another tab does. */
const seen = (isSeen: boolean): string =>
  `Object.defineProperty(document, 'hidden', { value: ${!isSeen}, configurable: true });
   document.dispatchEvent(new Event('visibilitychange'));`;

describeWith(CHROMIUM, 'chromium is not installed')('the console of a region with 10,000 jobs', () => {
  let agent: SchedulingAgent;
  let browser: ConsoleBrowser;
  beforeAll(async () => {
    const consoleFolder = join(root, 'apps/server/dist/bundle/console');
    [agent, browser] = await Promise.all([startSchedulingAgent({ consoleFolder }), ConsoleBrowser.start()]);
    await agent.put('/v1/jobs', { Job: jobOf('job-0000', { Type: 'batch' }) });
    await copyJob(agent.state, 'job-0000');
  });
  afterAll(async () => {
    await browser.stop();
    await agent.stop();
  });

  test('has a light first page, which works on a slow connection', () =>
    browser.visit(`${agent.url}/ui/nothing`, async (page) => {
      const bytes = await countBytes(page);
      await page.goto(`${agent.url}/ui/`);
      await page.getByText('10000 pending').waitFor();
      await page.getByText('No blocked evaluations.').waitFor();
      expect(bytes()).toBeLessThan(MAX_FIRST_PAGE_BYTES);
    }));

  test('finds one of the jobs', () =>
    browser.visit(`${agent.url}/ui/jobs`, async (page) => {
      await page.getByRole('link', { name: 'job-0099' }).waitFor();
      await page.getByRole('button', { name: 'Next page' }).click();
      await page.getByRole('link', { name: 'job-0199' }).waitFor();
      await page.getByLabel('Name', { exact: true }).fill('9876');
      await page.getByRole('link', { name: 'job-9876' }).click();
      await page.getByRole('heading', { name: 'job-9876' }).waitFor();
    }));

  test('leaves its connections to other tabs while nobody sees it', () =>
    browser.visit(`${agent.url}/ui/`, async (page) => {
      await page.getByText('No blocked evaluations.').waitFor();
      const left = page.waitForEvent('requestfailed', (request) => request.url().includes('/v1/event/stream'));
      await page.evaluate(seen(false));
      await left;
      const back = page.waitForRequest(/event\/stream/);
      await page.evaluate(seen(true));
      await back;
    }));

  test('says that the agent does not answer, until it does', () =>
    browser.visit(`${agent.url}/ui/nothing`, async (page) => {
      await page.clock.install();
      await page.route('**/v1/nodes*', () => undefined);
      const asked = page.waitForRequest(/v1\/nodes/);
      await page.goto(`${agent.url}/ui/clients`);
      await asked;
      await page.clock.runFor(10_000);
      await page.getByText('The agent is not responding.').waitFor();
      await page.unrouteAll();
      await page.clock.runFor(40_000);
      await page.getByText('The agent is not responding.').waitFor({ state: 'detached' });
    }));

  test('works behind a proxy, below a path of it', async () => {
    const proxy = await PrefixProxy.start('/cluster', agent.url);
    try {
      await browser.visit(`${proxy.url}/ui/`, async (page) => {
        await page.getByRole('link', { name: 'Jobs' }).click();
        await page.getByRole('link', { name: 'job-0042' }).click();
        await page.getByRole('heading', { name: 'job-0042' }).waitFor();
        expect(page.url()).toBe(`${proxy.url}/ui/jobs/job-0042@default`);
        await page.reload();
        await page.getByText('batch job in the namespace default').waitFor();
      });
    } finally {
      await proxy.stop();
    }
  });
});
