import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole } from './console-agent.js';
import { answer, confirm, heading, press } from './page-actions.js';

const READ = 'namespace "default" { policy = "read" }';
const WRITE = 'namespace "default" { policy = "write" }';

interface Token {
  readonly AccessorID: string;
  readonly SecretID: string;
}

describeWith(CHROMIUM, 'chromium is not installed')('the forms of the console', () => {
  const { agent, visit } = setUpConsole({ flags: ['-acl-enabled'], jobs: [] });
  let root: Token;
  const setPolicy = (Name: string, Rules: string): Promise<unknown> =>
    agent.put(`/v1/acl/policy/${Name}`, { Name, Rules });
  beforeAll(async () => {
    root = await agent.put<Token>('/v1/acl/bootstrap');
    agent.token = root.SecretID;
    await setPolicy('read', READ);
    await setPolicy('write', WRITE);
  });

  const visitAs = ({ SecretID }: Token, path: string, use: (page: Page) => Promise<void>): Promise<void> =>
    visit(
      path,
      async (page) => {
        await page.getByLabel('Secret ID').fill(SecretID);
        await press(page, 'Sign in');
        await use(page);
      },
      { expected: /status of 40[0349]/ },
    );
  const field = (page: Page, name: string) => page.getByRole('textbox', { name, exact: true });
  const alert = (page: Page, text: string | RegExp): Promise<void> => page.getByRole('alert').getByText(text).waitFor();

  test('refuses to delete the last management token', () =>
    visitAs(root, 'access', async (page) => {
      await confirm(page.getByRole('row', { name: /Bootstrap Token/ }), 'Delete');
      await alert(page, /^This would remove the last management token/);
    }));

  test('shows a conflict, and keeps the rules of a colleague beside the own description', async () => {
    await setPolicy('team', WRITE);
    await visitAs(root, 'access?tab=policies&policy=team', async (page) => {
      await field(page, 'Description').fill('Ours');
      await setPolicy('team', READ);
      await alert(page, 'Someone else has changed this policy');
      expect(await page.getByRole('button', { name: 'Save policy' }).isDisabled()).toBe(true);
      expect(await page.getByRole('button', { name: 'Keep yours' }).count()).toBe(0);
      await press(page, 'Apply your changes to theirs');
      await press(page, 'Save policy');
      await page.getByText('Policy saved.').waitFor();
    });
    expect(await agent.json('/v1/acl/policy/team')).toMatchObject({ Description: 'Ours', Rules: READ });
  });

  test('keeps only the own fields if a colleague has changed one of them too', async () => {
    await setPolicy('both', WRITE);
    await visitAs(root, 'access?tab=policies&policy=both', async (page) => {
      await field(page, 'Description').fill('Ours');
      await agent.put('/v1/acl/policy/both', { Name: 'both', Description: 'Theirs', Rules: READ });
      await alert(page, 'Someone else has changed this policy');
      expect(await page.getByRole('button', { name: 'Apply your changes to theirs' }).count()).toBe(0);
      await press(page, 'Keep yours');
      await press(page, 'Save policy');
      await page.getByText('Policy saved.').waitFor();
    });
    expect(await agent.json('/v1/acl/policy/both')).toMatchObject({ Description: 'Ours', Rules: READ });
  });

  const named = (Name: string) => [{ Name }];
  test.each([
    ['policy', '/v1/acl/policy/raced', { Name: 'raced', Rules: WRITE }, { Rules: READ }],
    ['role', '/v1/acl/role', { Name: 'raced', Policies: named('write') }, { Policies: named('read') }],
    ['token', '/v1/acl/token', { Type: 'client', Policies: ['write'] }, { Policies: ['read'] }],
    ['namespace', '/v1/namespace/raced', { Name: 'raced' }, { Capabilities: { DisabledTaskDrivers: ['raw_exec'] } }],
  ])('does not undo a change of a %s that overtakes the save', async (kind, creation, body, theirs) => {
    const created = await agent.put<{ readonly ID?: string; readonly AccessorID?: string } | undefined>(creation, body);
    const id = created?.ID ?? created?.AccessorID;
    const path = id === undefined ? creation : `${creation}/${id}`;
    const tab = kind === 'policy' ? 'policies' : `${kind}s`;
    const address = kind === 'namespace' ? 'namespaces?edit=raced' : `access?tab=${tab}&${kind}=${id ?? 'raced'}`;
    await visitAs(root, address, async (page) => {
      await field(page, kind === 'token' ? 'Name' : 'Description').fill('Mine');
      await page.route(/[?&]hash=/, async (route) => {
        await agent.put(path, { ...created, ...body, ...theirs });
        await route.continue();
      });
      await press(page, `Save ${kind}`);
      await alert(page, `Someone else has just changed this ${kind}`);
    });
    expect(await agent.json(path)).toMatchObject(theirs);
  });

  test('keeps the form of a deleted policy, and does not replace another with a new one', async () => {
    await setPolicy('doomed', READ);
    await visitAs(root, 'access?tab=policies&policy=doomed', async (page) => {
      await field(page, 'Description').fill('Needed');
      await agent.json('/v1/acl/policy/doomed', { method: 'DELETE' });
      await alert(page, 'Someone else has deleted this policy');
      await press(page, 'Keep yours');
      await press(page, 'Save policy');
      await page.getByRole('link', { name: 'New policy' }).click();
      await field(page, 'Name').fill('doomed');
      await press(page, 'Create policy');
      await alert(page, 'Another policy already has this name.');
    });
    expect(await agent.json('/v1/acl/policy/doomed')).toMatchObject({ Description: 'Needed' });
  });

  test('asks before a link, Back or a reload loses a change', () =>
    visitAs(root, 'access?tab=policies', async (page) => {
      await page.getByRole('link', { name: 'read', exact: true }).click();
      await field(page, 'Description').fill('Unsaved');
      const openJobs = (): Promise<void> => page.getByRole('navigation').getByRole('link', { name: 'Jobs' }).click();
      const openRoles = (): Promise<void> => page.getByRole('link', { name: 'Roles' }).click();
      const run = (script: string) => (): Promise<unknown> => page.evaluate(`void setTimeout(() => ${script})`);
      for (const leave of [openJobs, openRoles, run('history.back()'), run('location.reload()')]) {
        await answer(page, 'no', leave);
        expect(await field(page, 'Description').inputValue()).toBe('Unsaved');
        await eventually(() => expect(page.url()).toContain('policy=read'));
      }
      expect(await answer(page, 'yes', openJobs)).toBe('Your changes are not saved. Discard them?');
      await heading(page, 'Jobs').waitFor();
    }));

  test('names the units of a TTL, guards the new secret, and edits the token', () =>
    visitAs(root, 'access?tab=tokens&new=token', async (page) => {
      await field(page, 'Name').fill('Brief');
      await field(page, 'Policies').fill('read');
      await field(page, 'TTL').fill('1d');
      await press(page, 'Create token');
      await alert(page, 'Use the units s, m and h');
      await field(page, 'TTL').fill('8h');
      await press(page, 'Create token');
      await alert(page, 'Copy its secret ID now.');
      expect(await answer(page, 'no', () => page.getByRole('link', { name: 'Roles' }).click())).toContain('secret ID');
      await press(page, 'Done');
      await page.getByRole('link', { name: 'Brief' }).click();
      await field(page, 'Policies').fill('read, future');
      await press(page, 'Save token');
      await page.getByText(/Token saved.\s*There is no policy "future"/).waitFor();
    }));

  test('names the valid names and policy words', () =>
    visitAs(root, 'access?tab=policies&new=policy', async (page) => {
      await field(page, 'Name').fill('a b');
      await field(page, 'Rules').fill(READ.replace('read', 'reed'));
      await press(page, 'Create policy');
      expect((await page.getByRole('alert').innerText()).split('\n')).toEqual([
        "Invalid name 'a b': a name has 1 to 128 letters, digits and dashes.",
        `Invalid namespace policy 'reed' for 'default': the policy must be one of "deny", "read", "write", "scale".`,
      ]);
    }));

  test('offers what a changed policy allows, without a reload', async () => {
    await setPolicy('growing', READ);
    const user = await agent.put<Token>('/v1/acl/token', { Type: 'client', Policies: ['growing'] });
    await visitAs(user, 'jobs', async (page) => {
      await page.waitForResponse('**/v1/acl/explain*');
      await page.getByRole('link', { name: 'Volumes' }).click();
      await heading(page, 'Volumes').waitFor();
      await page.goBack();
      await heading(page, 'Jobs').waitFor();
      await setPolicy('growing', WRITE);
      await page.locator('.page-head').getByRole('link', { name: 'Run a job' }).waitFor();
    });
  });

  test('carries the namespace of a list over to a new job and a new volume', async () => {
    await agent.put('/v1/namespace', { Name: 'shops' });
    await visitAs(root, 'jobs?namespace=shops', async (page) => {
      await page.getByRole('link', { name: 'Run a job' }).first().click();
      await heading(page, 'Run a job').waitFor();
      expect(await page.getByLabel('Namespace').inputValue()).toBe('shops');
      await page.goto(`${agent.url}/ui/storage?namespace=shops`);
      await page.getByRole('link', { name: 'New volume' }).click();
      await heading(page, 'New volume').waitFor();
      expect(await page.getByLabel('Namespace').inputValue()).toBe('shops');
    });
  });

  test('says that a sign-in link has been used', async () => {
    const { OneTimeToken } = await agent.put<{ OneTimeToken: { OneTimeSecretID: string } }>('/v1/acl/token/onetime');
    await agent.put('/v1/acl/token/onetime/exchange', OneTimeToken);
    await visitAs(root, `namespaces?ott=${OneTimeToken.OneTimeSecretID}`, (page) =>
      heading(page, 'Namespaces').waitFor(),
    );
    await visit(
      `namespaces?ott=${OneTimeToken.OneTimeSecretID}`,
      (page) => alert(page, 'This sign-in link has been used'),
      {
        expected: /status of 403/,
      },
    );
  });
});
