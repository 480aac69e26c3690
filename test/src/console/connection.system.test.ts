import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { JOB_VERSIONS, JOBS, type StateStore } from '@steppe/state';
import { jobKey, jobVersionKey } from '@steppe/state/internal';
import { eventually } from '@steppe/testing';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { BrowserContext, Page, Request } from 'playwright-core';
import { sampleJob, startSchedulingAgent, type SchedulingAgent } from '../api/scheduling-agent.js';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { root } from '../workspace/workspace-dirs.js';
import { ConsoleBrowser } from './console-page.js';
import { heading } from './page-actions.js';
import { PrefixProxy } from './prefix-proxy.js';

const consoleDirectory = join(root, 'apps/server/dist/bundle/console');
/** As many as a browser has connections. */
const TABS = 6;
/** Of the browser's six connections. */
const MAX_HELD = 4;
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

/** Counts what a page loads from now on, as it was sent. @returns the bytes of each finished request, by its address */
async function countBytes(page: Page): Promise<ReadonlyMap<string, number>> {
  const session = await page.context().newCDPSession(page);
  const [addresses, bytes] = [new Map<string, string>(), new Map<string, number>()];
  session.on('Network.requestWillBeSent', ({ requestId, request }) => void addresses.set(requestId, request.url));
  session.on('Network.loadingFinished', ({ requestId, encodedDataLength }) => {
    bytes.set(addresses.get(requestId) ?? requestId, encodedDataLength);
  });
  await session.send('Network.enable');
  await session.send('Network.setCacheDisabled', { cacheDisabled: true });
  await session.send('Network.emulateNetworkConditions', SLOW);
  return bytes;
}

/** Resolves when the page has all its data, scripts and fonts. */
async function loaded(page: Page): Promise<void> {
  await heading(page, 'Overview').waitFor();
  await eventually(async () => expect(await page.locator('[aria-busy=true]').count()).toBe(0));
  await page.evaluate('document.fonts.ready.then(() => true)');
}

/** The requests of some pages that hold a connection at the moment. */
function heldBy(context: BrowserContext): ReadonlySet<Request> {
  const held = new Set<Request>();
  context.on('request', (request) => void (/[?&]wait=/.test(request.url()) && held.add(request)));
  context.on('requestfinished', (request) => void held.delete(request));
  context.on('requestfailed', (request) => void held.delete(request));
  return held;
}

/** The scripts that the console needs to draw a chart, although a region without usage draws none. */
const chartBytes = (directory: string): ReadonlyMap<string, number> =>
  new Map(
    readdirSync(directory)
      .filter((name) => name.endsWith('.js'))
      .map((name) => [name, readFileSync(join(directory, name))] as const)
      .filter(([, content]) => content.includes('"uplot"'))
      .map(([name, content]) => [name, gzipSync(content).length]),
  );

/** A script that shows or hides a page, as another tab does. */
const seen = (isSeen: boolean): string =>
  `Object.defineProperty(document, 'hidden', { value: ${!isSeen}, configurable: true });
   document.dispatchEvent(new Event('visibilitychange'));`;

describeWith(CHROMIUM, 'chromium is not installed')('the console of a region with 10,000 jobs', () => {
  let agent: SchedulingAgent;
  let browser: ConsoleBrowser;
  beforeAll(async () => {
    [agent, browser] = await Promise.all([
      startSchedulingAgent({ consoleFolder: consoleDirectory }),
      ConsoleBrowser.start(),
    ]);
    await agent.put('/v1/jobs', { Job: sampleJob('job-0000', { Type: 'batch' }) });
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
      await loaded(page);
      await eventually(() => expect([...bytes.keys()].join()).toContain('.woff2'));
      const charts = [...chartBytes(consoleDirectory)].filter(([name]) => !bytes.has(`${agent.url}/ui/${name}`));
      expect([...bytes, ...charts].reduce((sum, [, size]) => sum + size, 0)).toBeLessThan(MAX_FIRST_PAGE_BYTES);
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
    browser.visit(`${agent.url}/ui/nothing`, async (page) => {
      await Promise.all([page.waitForRequest(/[?&]wait=/), page.goto(`${agent.url}/ui/`)]);
      const left = page.waitForEvent('requestfailed', (request) => request.url().includes('wait='));
      await page.evaluate(seen(false));
      await left;
      const back = page.waitForRequest(/[?&]wait=/);
      await page.evaluate(seen(true));
      await back;
    }));

  test('says once that the agent is unreachable, until it is back', () =>
    browser.visit(
      `${agent.url}/ui/jobs`,
      async (page) => {
        const banner = page.getByRole('complementary', { name: 'Outage' });
        await page.getByRole('link', { name: 'job-0001' }).waitFor();
        await page.route('**/v1/**', (route) => route.abort('connectionrefused'));
        await banner.getByText('The browser cannot reach the agent').waitFor();
        await banner.getByText(/Last updated \d+ seconds ago/).waitFor();
        await page.getByRole('link', { name: 'job-0001' }).waitFor();
        expect(await page.locator('main .problem').allInnerTexts()).toEqual([]);
        await page.unrouteAll();
        await banner.waitFor({ state: 'detached' });
      },
      { expected: /ERR_CONNECTION_REFUSED/ },
    ));

  test('marks a value as stale if only its requests hang', () =>
    browser.visit(`${agent.url}/ui/nothing`, async (page) => {
      await page.clock.install();
      await page.goto(`${agent.url}/ui/servers`);
      await page.getByRole('table', { name: 'Servers' }).waitFor();
      await page.route('**/v1/agent/self*', () => undefined);
      const note = page.getByRole('complementary', { name: 'Stale data' });
      await eventually(async () => {
        await page.clock.runFor(4_000);
        expect(await note.allInnerTexts()).toEqual([expect.stringContaining('The agent is not responding.')]);
      });
      await page.unrouteAll();
      await page.clock.fastForward(40_000);
      await note.waitFor({ state: 'detached' });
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
        await heading(page, 'job-0042').waitFor();
      });
    } finally {
      await proxy.stop();
    }
  });
});

describeWith(CHROMIUM, 'chromium is not installed')('many visible tabs', () => {
  let agent: SchedulingAgent;
  let browser: ConsoleBrowser;
  beforeAll(async () => {
    [agent, browser] = await Promise.all([
      startSchedulingAgent({ consoleFolder: consoleDirectory }),
      ConsoleBrowser.start(),
    ]);
    await agent.put('/v1/jobs', { Job: sampleJob('first', { Type: 'batch' }) });
  });
  afterAll(async () => {
    await browser.stop();
    await agent.stop();
  });

  test('share the connections of the browser, and all of them stay current', () =>
    browser.visit(`${agent.url}/ui/nothing`, async (page) => {
      const held = heldBy(page.context());
      const open = async (path: string): Promise<Page> => {
        const tab = await page.context().newPage();
        await tab.goto(`${agent.url}/ui/${path}`);
        await tab.getByRole('heading', { level: 1 }).waitFor();
        return tab;
      };
      // Each overview has blocking queries, which it repeats for as long as it is open.
      for (let count = 0; count < TABS; count += 1) await open('');
      const list = await open('jobs');
      await list.getByRole('link', { name: 'first', exact: true }).waitFor();
      await eventually(() => expect(held.size).toBe(MAX_HELD));
      await agent.put('/v1/jobs', { Job: sampleJob('second', { Type: 'batch' }) });
      for (const tab of page.context().pages().slice(1)) {
        await tab.getByRole('link', { name: 'second' }).first().waitFor();
      }
    }));
});
