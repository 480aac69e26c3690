import { beforeAll, expect, test } from '@jest/globals';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole, submitJob, waitForAllocation } from './console-agent.js';
import { serviceJob } from './console-jobs.js';
import { heading, press } from './page-actions.js';

const SIGN_IN = 'Sign in to Steppe';
const READ_JOBS = 'namespace "default" { policy = "read" }';

/** The console asks for what the user may see, and browsers report each refusal. */
const expected = /status of 403/;

describeWith(CHROMIUM, 'chromium is not installed')('the console of a region with ACLs', () => {
  const { agent, visit } = setUpConsole({ flags: ['-acl-enabled'], jobs: [] });
  let root = '';
  beforeAll(async () => {
    root = (await agent.put<{ readonly SecretID: string }>('/v1/acl/bootstrap')).SecretID;
  });

  const enter = async (page: Page, secret: string): Promise<void> => {
    await page.getByLabel('Secret ID').fill(secret);
    await page.getByRole('button', { name: 'Sign in' }).click();
  };
  const signIn = async (page: Page, secret: string): Promise<void> => {
    await enter(page, secret);
    await page.getByRole('button', { name: 'Sign out' }).waitFor();
  };

  const createToken = (token: object) =>
    agent.put<{ readonly AccessorID: string; readonly SecretID: string }>('/v1/acl/token', token);

  test('begins with the sign-in form at any address, and signs all tabs in and out', () =>
    visit(
      'namespaces',
      async (page) => {
        const other = await page.context().newPage();
        await other.goto(`${agent.url}/ui/access`);
        await heading(other, SIGN_IN).waitFor();
        await heading(page, SIGN_IN).waitFor();
        expect(await page.getByRole('navigation').count()).toBe(0);
        await enter(page, '00000000-0000-4000-8000-000000000000');
        await page.getByText('There is no token with this secret ID.').waitFor();
        await enter(page, root);
        await heading(page, 'Namespaces').waitFor();
        await heading(other, 'Access').waitFor();
        await press(other, 'Sign out');
        await heading(page, SIGN_IN).waitFor();
      },
      { expected },
    ));

  test('returns to the form when the token is deleted, but not in an outage', async () => {
    agent.token = root;
    const { AccessorID, SecretID } = await createToken({ Name: 'Brief', Type: 'management' });
    await visit(
      'namespaces',
      async (page) => {
        await signIn(page, SecretID);
        const self = '**/v1/acl/token/self*';
        await page.route(self, (route) => route.fulfill({ status: 500, body: 'rpc error' }));
        await Promise.all([page.waitForResponse(self), page.reload()]);
        await page.getByRole('row', { name: /default/ }).waitFor();
        await page.unroute(self);
        await agent.json(`/v1/acl/token/${AccessorID}`, { method: 'DELETE' });
        await page.reload();
        await page.getByRole('alert').getByText('Your token no longer exists.').waitFor();
      },
      { expected: /status of (403|500)/ },
    );
  });

  test('signs in without a leader', () =>
    visit(
      'namespaces',
      async (page) => {
        const needsLeader = (url: URL) => url.pathname === '/v1/acl/token/self' && !url.searchParams.has('stale');
        await page.route(needsLeader, (route) => route.fulfill({ status: 500, body: 'No cluster leader' }));
        await enter(page, root);
        await heading(page, 'Namespaces').waitFor();
      },
      { expected: /status of (403|500)/ },
    ));

  test('forgets the draft of a job at sign-out, and what a token no longer allows', async () => {
    agent.token = root;
    const setRules = (Rules: string) => agent.put('/v1/acl/policy/vault', { Name: 'vault', Rules });
    await setRules('namespace "default" { variables { path "*" { capabilities = ["read"] } } }');
    await agent.put('/v1/var/safe', { Items: { combination: '1234' } });
    const { SecretID } = await createToken({ Type: 'client', Policies: ['vault'] });
    await visit(
      'jobs/run',
      async (page) => {
        await signIn(page, root);
        const editor = page.locator('.cm-content');
        await editor.fill('variable "password" { default = "hunter2" }');
        await page.getByLabel('Variable values').fill('password = "hunter3"');
        await press(page, 'Sign out');
        await signIn(page, root);
        await editor.getByText('An example').waitFor();
        expect(await page.evaluate('JSON.stringify(sessionStorage)')).not.toContain('hunter');
        await press(page, 'Sign out');

        await page.goto(`${agent.url}/ui/variables/var/safe@default`);
        await signIn(page, SecretID);
        await page.getByText('combination').waitFor();
        await setRules(READ_JOBS.replace('default', 'other'));
        await page.getByText('combination').waitFor({ state: 'detached' });
      },
      { expected },
    );
  });

  test('keeps the node pools of a namespace whose description is edited', async () => {
    agent.token = root;
    const NodePoolConfiguration = { Default: 'default', Denied: ['gpu'] };
    await agent.put('/v1/namespace', { Name: 'confined', NodePoolConfiguration });
    await visit(
      'namespaces',
      async (page) => {
        await signIn(page, root);
        await page
          .getByRole('row', { name: /confined/ })
          .getByRole('link', { name: 'Edit' })
          .click();
        await page.getByLabel('Description').fill('One pool only');
        await press(page, 'Save namespace');
        await page.getByText('Namespace saved.').waitFor();
      },
      { expected },
    );
    const saved = await agent.json('/v1/namespace/confined');
    expect(saved).toMatchObject({ Description: 'One pool only', NodePoolConfiguration });
  });

  test('stays usable without a token if the anonymous policy allows reading', async () => {
    agent.token = root;
    await agent.put('/v1/acl/policy/anonymous', { Name: 'anonymous', Rules: READ_JOBS });
    try {
      await visit(
        'namespaces',
        async (page) => {
          await page.getByRole('row', { name: /default/ }).waitFor();
          await page.getByRole('link', { name: 'Sign in', exact: true }).click();
          await signIn(page, root);
          await heading(page, 'Namespaces').waitFor();
        },
        { expected },
      );
    } finally {
      await agent.json('/v1/acl/policy/anonymous', { method: 'DELETE' });
    }
  });

  test('creates a policy, a role and a token, finds them, and explains what the token may not do', () =>
    visit(
      'access?tab=policies',
      async (page) => {
        const open = (name: string): Promise<void> => page.getByRole('link', { name, exact: true }).click();
        const create = async (kind: string, fields: Readonly<Record<string, string>>): Promise<void> => {
          await open(`New ${kind}`);
          const form = page.getByRole('region', { name: `New ${kind}` });
          for (const [name, value] of Object.entries(fields)) await form.getByRole('textbox', { name }).fill(value);
          await press(form, `Create ${kind}`);
          await form.waitFor({ state: 'detached' });
        };
        const palette = page.getByRole('dialog', { name: 'Command palette' });
        await signIn(page, root);
        await create('policy', { Name: 'readers', Rules: READ_JOBS });
        await open('Roles');
        await create('role', { Name: 'reading', Policies: 'readers' });
        await open('Tokens');
        await create('token', { Name: 'Ready', Roles: 'reading' });
        const secret = await page.getByRole('alert').locator('code').innerText();
        await press(page, 'Done');
        await page.keyboard.type('/read');
        for (const name of ['Policies', 'Roles']) await palette.getByRole('group', { name }).waitFor();
        await palette.getByRole('option', { name: /Ready/ }).click();
        await page.getByRole('row', { name: /Ready.* reading/ }).waitFor();
        await press(page, 'Save token');
        await page.getByRole('link', { name: 'New token' }).waitFor();
        await open('Use another token');
        await signIn(page, secret);
        await page.getByText('Only a management token can list and create tokens.').waitFor();
        await page.keyboard.type('/read');
        await palette
          .getByRole('status')
          .getByText(/^\d+ results$/)
          .waitFor();
        expect(await palette.getByRole('group', { name: 'Tokens' }).count()).toBe(0);
        await palette.getByRole('option', { name: /readers/ }).click();
        await page.getByText(READ_JOBS).waitFor();
        await page.getByRole('region', { name: 'Your policies' }).waitFor();
        await open('Explain');
        await page.getByLabel('Method').selectOption('DELETE');
        await page.getByLabel('Path').fill('/v1/job/web');
        await press(page, 'Explain');
        await page
          .getByRole('listitem')
          .filter({ hasText: /This rule would allow it.*namespace "default"/ })
          .waitFor();
      },
      { expected },
    ));

  test('runs a job with a token for a single namespace', async () => {
    agent.token = root;
    await agent.put('/v1/namespace', { Name: 'shops' });
    const Rules = 'namespace "shops" { policy = "write" }';
    await agent.put('/v1/acl/policy/sellers', { Name: 'sellers', Rules });
    const seller = { Name: 'Seller', Type: 'client', Policies: ['sellers'] };
    const { SecretID } = await createToken(seller);
    await visit(
      'access',
      async (page) => {
        await signIn(page, SecretID);
        await page.getByRole('link', { name: 'Jobs', exact: true }).click();
        await page.getByRole('link', { name: 'Run a job' }).first().click();
        await page.getByLabel('Job file').fill(serviceJob('stall'));
        await page.locator('option:checked', { hasText: 'shops' }).waitFor({ state: 'attached' });
        await press(page, 'Plan');
        await press(page, 'Submit');
        await page.waitForURL('**/jobs/stall@shops');
        await heading(page, 'stall').waitFor();
      },
      { expected },
    );
  });

  test('offers only what the token allows', async () => {
    agent.token = root;
    await submitJob(agent, serviceJob('web'));
    const id = await waitForAllocation(agent, 'web');
    await agent.put('/v1/var/shop/db', { Items: { user: 'ann' } });
    const Rules = `namespace "default" {
      capabilities = ["read-job", "alloc-exec"]
      variables { path "shop/*" { capabilities = ["read"] } }
    }`;
    await agent.put('/v1/acl/policy/visitors', { Name: 'visitors', Rules });
    const visitor = { Name: 'Visitor', Type: 'client', Policies: ['visitors'] };
    const { SecretID } = await createToken(visitor);
    const terminal = { name: 'Open terminal' };
    const stop = { name: 'Stop', exact: true };
    await visit(
      'access',
      async (page) => {
        await signIn(page, root);
        await page.goto(`${agent.url}/ui/allocations/${id}?tab=terminal`);
        await page.getByRole('button', terminal).waitFor();
        await page.getByRole('button', stop).waitFor();
        await page.goto(`${agent.url}/ui/access`);
        await page.getByRole('button', { name: 'Sign out' }).click();
        await signIn(page, SecretID);
        await page.goto(`${agent.url}/ui/allocations/${id}?tab=terminal`);
        await page.getByRole('button', terminal).waitFor();
        expect(await page.getByRole('button', stop).count()).toBe(0);
        await page.goto(`${agent.url}/ui/variables/var/shop/db@default`);
        await page.getByRole('button', { name: 'Show user' }).waitFor();
        expect(await page.getByRole('button', { name: 'Delete' }).count()).toBe(0);
      },
      { expected },
    );
  });
});
