import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { ConsoleBrowser } from '../console/console-page.js';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { createExtendedCluster } from './extended-cluster.js';
import { waitingJob } from './waiting-job.js';

const RUNBOOKS = 'https://wiki.example/runbooks';
const cluster = createExtendedCluster({ examples: { 'owners-page': `runbooks = "${RUNBOOKS}"` }, withAcls: true });
const server = cluster.agent('server');
let reader = '';

beforeAll(async () => {
  await cluster.start();
  await server.json('/v1/jobs', { method: 'PUT', body: waitingJob('web', { owner: 'ada' }) });
  const Rules = 'namespace "default" { policy = "read" }';
  await server.json('/v1/acl/policy/reader', { method: 'PUT', body: { Name: 'reader', Rules } });
  const body = { Type: 'client', Policies: ['reader'] };
  reader = (await server.json<{ readonly SecretID: string }>('/v1/acl/token', { method: 'PUT', body })).SecretID;
});
afterAll(() => cluster.stop());

test('callers only learn of the entries that they may see', async () => {
  const names = async (token: string): Promise<readonly string[]> =>
    (await server.json<readonly { readonly Name: string }[]>('/v1/agent/console', { token })).map(({ Name }) => Name);
  expect(await Promise.all(['', reader, server.token].map(names))).toEqual([[], ['owners'], ['owners', 'runbooks']]);
  expect((await server.request('/v1/agent/console', { token: 'wrong' })).status).toBe(403);
  expect((await server.request('/ui/extensions/owners', { token: '' })).text).not.toMatch(/owners|runbooks/i);
});

test('a worker has no console, and ignores the entries', async () => {
  expect(await cluster.agent('worker').json('/v1/agent/console')).toEqual([]);
});

describeWith(CHROMIUM, 'chromium is not installed')('in a browser', () => {
  let browser: ConsoleBrowser;
  beforeAll(async () => {
    browser = await ConsoleBrowser.start();
  });
  afterAll(() => browser.stop());

  async function signIn(page: Page, token: string): Promise<void> {
    await page.getByLabel('Secret ID').fill(token);
    await page.getByRole('button', { name: 'Sign in' }).click();
  }

  test('a page appears after signing in, and reads the API with that token', () =>
    browser.visit(
      `${server.url}/ui/extensions/owners`,
      async (page) => {
        await signIn(page, server.token);
        await page.getByRole('listitem').getByText('web: ada').waitFor();
        const owners = page.getByRole('group', { name: 'Work' }).getByRole('link', { name: 'Owners' });
        expect(await owners.getAttribute('aria-current')).toBe('page');
        expect(await page.getByRole('link', { name: 'Runbooks' }).getAttribute('href')).toBe(RUNBOOKS);
        await server.json('/v1/jobs', { method: 'PUT', body: waitingJob('mail') });
        await page.getByText('mail: nobody').waitFor();
        await page.getByRole('main').getByRole('link', { name: 'web' }).click();
        await page.getByRole('heading', { name: 'web', level: 1 }).waitFor();
        await page.goBack();
        await page.getByText('mail: nobody').waitFor();
      },
      { expected: /status of 403/ },
    ));
});
