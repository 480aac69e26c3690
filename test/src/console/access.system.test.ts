import { afterAll, beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster } from './console-page.js';
import { heading, press } from './page-actions.js';

const READ_JOBS = 'namespace "default" { policy = "read" }';

/** The console asks for what the user may see, and browsers report each refusal. */
const expected = /status of 403/;

describeWith(CHROMIUM, 'chromium is not installed')('the console of a region with ACLs', () => {
  let cluster: ConsoleCluster;
  let root = '';
  beforeAll(async () => {
    cluster = await ConsoleCluster.start({ flags: ['-acl-enabled'], jobs: [] });
    root = (await cluster.request<{ readonly SecretID: string }>('PUT', '/v1/acl/bootstrap')).SecretID;
  });
  afterAll(() => cluster.stop());

  const enter = async (page: Page, secret: string): Promise<void> => {
    await page.getByLabel('Secret ID').fill(secret);
    await page.getByRole('button', { name: 'Sign in' }).click();
  };
  const signIn = async (page: Page, secret: string): Promise<void> => {
    await enter(page, secret);
    await page.getByRole('button', { name: 'Sign out' }).waitFor();
  };

  test('asks users to sign in, says which token is wrong, and leads back to what they wanted to see', () =>
    cluster.visit(
      'jobs',
      async (page) => {
        await page.getByRole('main').getByRole('link', { name: 'Sign in' }).click();
        await page.getByText('You are not signed in.').waitFor();
        await enter(page, '00000000-0000-4000-8000-000000000000');
        await page.getByText('This token does not exist, or it has expired.').waitFor();
        await page.getByText('You are not signed in.').waitFor();
        await enter(page, root);
        await heading(page, 'Jobs').waitFor();
        await page.getByText('There are no jobs yet.').waitFor();
      },
      { expected },
    ));

  test('creates a policy and a token, and explains what it may not do', () =>
    cluster.visit(
      'access',
      async (page) => {
        await signIn(page, root);
        await page.getByRole('button', { name: 'New policy' }).click();
        const policies = page.getByRole('region', { name: 'Policies' });
        await policies.getByLabel('Name').fill('readers');
        await policies.getByLabel('Rules').fill(READ_JOBS);
        await policies.getByRole('button', { name: 'Save' }).click();
        await policies.getByRole('button', { name: 'readers' }).waitFor();
        const tokens = page.getByRole('region', { name: 'Tokens' });
        await tokens.getByLabel('Name').fill('Ada');
        await tokens.getByLabel('Policies').fill('readers');
        await tokens.getByRole('button', { name: 'Create a token' }).click();
        const created = await tokens.getByRole('status').innerText();
        await signIn(page, created.replace(/^.*: /, ''));
        await page.getByText('Ada: client token with the policies readers').waitFor();
        await tokens.getByRole('button', { name: 'Create a token' }).waitFor({ state: 'detached' });
        await page.getByLabel('Method').selectOption('DELETE');
        await page.getByLabel('Path').fill('/v1/job/web');
        await page.getByRole('button', { name: 'Explain' }).click();
        expect(await page.getByText(/This rule would allow it/).innerText()).toContain('namespace "default"');
      },
      { expected },
    ));

  test('runs a job with a token for a single namespace', async () => {
    cluster.token = root;
    await cluster.request('PUT', '/v1/namespace', { Name: 'shops' });
    const Rules = 'namespace "shops" { policy = "write" }';
    await cluster.request('PUT', '/v1/acl/policy/sellers', { Name: 'sellers', Rules });
    const seller = { Name: 'Seller', Type: 'client', Policies: ['sellers'] };
    const { SecretID } = await cluster.request<{ readonly SecretID: string }>('PUT', '/v1/acl/token', seller);
    await cluster.visit(
      'access',
      async (page) => {
        await signIn(page, SecretID);
        await page.getByRole('link', { name: 'Jobs', exact: true }).click();
        await page.getByRole('link', { name: 'Run a job' }).click();
        await page.getByLabel('Job file').fill(serviceJob('stall'));
        await page.locator('option:checked', { hasText: 'shops' }).waitFor({ state: 'attached' });
        await press(page, 'Plan');
        await press(page, 'Submit');
        await page.waitForURL('**/jobs/stall@shops');
        await page.getByText('1 of 1 running').waitFor();
      },
      { expected },
    );
  });

  test('offers only what the token allows', async () => {
    cluster.token = root;
    await cluster.run(serviceJob('web'));
    const id = await cluster.runningAllocation('web');
    await cluster.request('PUT', '/v1/var/shop/db', { Items: { user: 'ann' } });
    const Rules = `namespace "default" {
      capabilities = ["read-job", "alloc-exec"]
      variables { path "shop/*" { capabilities = ["read"] } }
    }`;
    await cluster.request('PUT', '/v1/acl/policy/visitors', { Name: 'visitors', Rules });
    const visitor = { Name: 'Visitor', Type: 'client', Policies: ['visitors'] };
    const { SecretID } = await cluster.request<{ readonly SecretID: string }>('PUT', '/v1/acl/token', visitor);
    const terminal = { name: 'Open terminal' };
    const stop = { name: 'Stop', exact: true };
    await cluster.visit(
      'access',
      async (page) => {
        await signIn(page, root);
        await page.goto(`${cluster.agent.url}/ui/allocations/${id}`);
        await page.getByRole('button', terminal).waitFor();
        await page.getByRole('button', stop).waitFor();
        await page.goto(`${cluster.agent.url}/ui/access`);
        await page.getByRole('button', { name: 'Sign out' }).click();
        await signIn(page, SecretID);
        await page.goto(`${cluster.agent.url}/ui/allocations/${id}`);
        await page.getByRole('button', terminal).waitFor();
        expect(await page.getByRole('button', stop).count()).toBe(0);
        await page.goto(`${cluster.agent.url}/ui/variables/var/shop/db@default`);
        await page.getByRole('button', { name: 'Show user' }).waitFor();
        expect(await page.getByRole('button', { name: 'Delete' }).count()).toBe(0);
      },
      { expected },
    );
  });
});
