// @needs real-time
import { afterAll, describe, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, skipUnless } from '@steppe/testing';
import type { Page } from 'playwright-core';
import { sampleJob } from '../api/scheduling-agent.js';
import { CHROMIUM } from '../interop/describe-with-program.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';
import { ConsoleBrowser } from './console-page.js';
import { heading } from './page-actions.js';

const viewport = { width: 1280, height: 720 };
const NAMES = ['alder', 'birch', 'cedar'];

/** Texts of the elements that have the colour of success. */
const GREEN = `(() => {
  const green = getComputedStyle(document.documentElement).getPropertyValue('--success');
  return [...document.querySelectorAll('main .tone-success')]
    .filter((element) => getComputedStyle(element).getPropertyValue('--tone') === green)
    .map((element) => element.textContent);
})()`;

const open = (page: Page, name: string): Promise<void> =>
  page.getByRole('navigation').getByRole('link', { name, exact: true }).click();

/** Waits until the table of servers shows these statuses. */
const showsServers = (page: Page, statuses: readonly string[]): Promise<void> =>
  eventually(async () => {
    expect(await page.locator('td[data-name=Status]').allInnerTexts()).toEqual(statuses);
  });

const canRun = HAS_ETCD && CHROMIUM !== undefined;
skipUnless(
  describe,
  canRun,
  'etcd or chromium is not installed',
)('the console of three servers', () => {
  const cluster = new Cluster();
  let browser: ConsoleBrowser | undefined;
  afterAll(async () => {
    await browser?.stop();
    await cluster.stop();
  });

  test('names a lost quorum, shows stale data as stale, and recovers', async () => {
    const seeds = NAMES.map(() => ownLoopbackHost());
    const server = 'bootstrap_expect = 3 raft_multiplier = 2';
    const start = (name: string): Promise<BuiltAgent> =>
      cluster.addServer({ name, host: seeds[NAMES.indexOf(name)] ?? '', seeds, server }).start();
    browser = await ConsoleBrowser.start();
    const [{ url }, ...others] = await Promise.all([start('alder'), start('birch'), start('cedar')]);
    await eventually(async () => {
      const body = { Job: sampleJob('report', { Type: 'batch' }) };
      expect((await request(`${url}/v1/jobs`, { method: 'PUT', body })).status).toBe(200);
      // The server that survives has the job in its own copy.
      await getJson(`${url}/v1/job/report?stale`);
    });

    const visit = async (page: Page): Promise<void> => {
      const banner = page.getByRole('complementary', { name: 'Outage' });
      await showsServers(page, ['healthy', 'healthy', 'healthy']);
      await eventually(async () => expect(await page.evaluate(GREEN)).toContain('healthy'));
      await open(page, 'Overview');

      for (const agent of others) {
        // Otherwise, its etcd member would keep voting for minutes.
        await agent.powerOff();
      }
      const cause = banner.filter({ hasText: 'The region has lost its quorum' });
      const count = '1 of 3 servers is alive, and 2 are needed. Failed: birch.one, cedar.one. Tasks keep running';
      await cause.getByText(count).waitFor();
      const { y, height } = (await banner.boundingBox()) ?? { y: Infinity, height: 0 };
      expect(y + height).toBeLessThan(viewport.height);
      await eventually(async () => expect(await page.evaluate(GREEN)).toEqual([]));

      await page.goto(`${url}/ui/jobs`);
      await page.getByRole('link', { name: 'report', exact: true }).waitFor();
      await cause.getByText(/The data below is stale. Last updated \d+ \w+ ago/).waitFor();
      await eventually(async () => expect(await page.locator('main .problem').allInnerTexts()).toEqual([]));

      await open(page, 'Servers');
      await heading(page, 'Servers').waitFor();
      await showsServers(page, ['alive', 'failed', 'failed']);
      await page.getByText('no quorum', { exact: true }).waitFor();
      await eventually(async () => expect(await page.evaluate(GREEN)).toEqual([]));

      await start('birch');
      await showsServers(page, ['healthy', 'healthy', 'failed']);
      await banner.waitFor({ state: 'detached' });
      await page.getByRole('row', { name: 'cedar.one' }).getByRole('button', { name: 'Force leave' }).waitFor();
    };
    // The leader may be killed in the middle of a forwarded reply.
    const expected = /status of (429|500)|ERR_INCOMPLETE_CHUNKED_ENCODING/;
    await browser.visit(`${url}/ui/servers`, visit, { viewport, expected });
  });

  test('lets an operator sign in without a quorum', async () => {
    await cluster.stop();
    const seeds = [ownLoopbackHost(), ownLoopbackHost()];
    const settings = { seeds, region: 'one', server: 'bootstrap_expect = 2', config: 'acl { enabled = true }' };
    const start = (name: string, host = ''): Promise<BuiltAgent> =>
      cluster.addServer({ ...settings, name, host }).start();
    browser ??= await ConsoleBrowser.start();
    const [{ url }, other] = await Promise.all([start('elm', seeds[0]), start('fir', seeds[1])]);
    const secret = '11111111-1111-4111-8111-111111111111';
    await eventually(async () => {
      await request(`${url}/v1/acl/bootstrap`, { method: 'PUT', body: { BootstrapSecret: secret } });
      const own = await fetch(`${url}/v1/acl/token/self?stale`, { headers: { 'X-Nomad-Token': secret } });
      expect(own.status).toBe(200);
    });
    await other.powerOff();

    const visit = async (page: Page): Promise<void> => {
      await page.getByLabel('Secret ID').fill(secret);
      await page.getByRole('button', { name: 'Sign in', exact: true }).click();
      await page.getByRole('complementary', { name: 'Outage' }).getByText('The region has lost its quorum').waitFor();
    };
    await browser.visit(`${url}/ui/`, visit, { viewport, expected: /status of (403|429|500)/ });
  });
});
