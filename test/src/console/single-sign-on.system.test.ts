import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { OidcProvider } from '@steppe/testing';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole } from './console-agent.js';
import { confirm, heading, press } from './page-actions.js';
import { PrefixProxy } from './prefix-proxy.js';

const WITH_SSO = 'Sign in with sso';

describeWith(CHROMIUM, 'chromium is not installed')('single sign-on in the console, below a path prefix', () => {
  const { agent, visit: visitUrl } = setUpConsole({ flags: ['-acl-enabled'], jobs: [] });
  let provider: OidcProvider;
  let proxy: PrefixProxy;
  beforeAll(async () => {
    provider = await OidcProvider.start();
    proxy = await PrefixProxy.start('/cluster', agent.url);
    await agent.bootstrapAcl();
    await agent.put('/v1/acl/policy/read', { Name: 'read', Rules: 'namespace "*" { policy = "read" }' });
  });
  afterAll(() => Promise.all([provider.stop(), proxy.stop()]));

  const visit = (path: string, use: (page: Page) => Promise<void>): Promise<void> =>
    visitUrl(`${proxy.url}/ui/${path}`, use, {
      expected: /status of (?:40[0134]|500)/,
      otherHost: new URL(provider.issuer).host,
    });
  const alert = (page: Page, text: string): Promise<void> => page.getByRole('alert').getByText(text).waitFor();
  const open = (page: Page, name: string): Promise<void> => page.getByRole('link', { name, exact: true }).click();
  const fill = async (page: Page, fields: Readonly<Record<string, string>>): Promise<void> => {
    for (const [name, value] of Object.entries(fields)) await page.getByLabel(name, { exact: true }).fill(value);
  };
  const logInAs = async (page: Page, account: string): Promise<void> => {
    await page.context().clearCookies();
    await press(page, WITH_SSO);
    await page.getByLabel('Account').fill(account);
    await press(page, 'Log in');
  };

  test('an administrator sets it up, and a user returns to the page that they asked for', () =>
    visit('access?tab=methods&new=method', async (page) => {
      await page.getByLabel('Secret ID').fill(agent.token);
      await press(page, 'Sign in');
      await fill(page, {
        Name: 'sso',
        'Discovery URL': provider.issuer,
        'Client ID': provider.clientId,
        'Client secret': provider.clientSecret,
        Scopes: 'email, groups',
        'Claim mappings': 'email = mail',
        'List claim mappings': 'groups = groups',
      });
      await page.getByLabel('Default method').check();
      await press(page, 'Create auth method');
      await open(page, 'None: add a rule');
      await fill(page, { Selector: '"admins" in list.groups', 'Name of the policy': 'read' });
      await press(page, 'Create binding rule');
      await page.getByRole('row', { name: /sso "admins" in list.groups policy read/ }).waitFor();

      // The logins below show that an edit keeps the secret.
      await open(page, 'sso');
      await page.getByRole('button', { name: 'Replace secret' }).waitFor();
      await fill(page, { 'Token name format': '${value.mail}' });
      await press(page, 'Save auth method');
      await page.getByText('Auth method saved.').waitFor();
      await press(page, 'Sign out');

      const asked = `${proxy.url}/ui/namespaces?region=global`;
      await page.goto(asked);
      await press(page, WITH_SSO);
      await press(page, 'Deny');
      await alert(page, 'access_denied: the user denied the request');
      await logInAs(page, 'bob');
      await alert(page, 'Ask an administrator for a binding rule of "sso"');

      const exchanges = provider.requests.filter((path) => path === '/token').length;
      await page.context().clearCookies();
      await press(page, WITH_SSO);
      await heading(page, 'Test provider').waitFor();
      await page.goto(`${proxy.url}/ui/settings/tokens?code=foreign&state=st_other`);
      await alert(page, 'This sign-in was not started in this tab.');
      expect(page.url()).toBe(`${proxy.url}/ui/sign-in?region=global`);
      expect(provider.requests.filter((path) => path === '/token')).toHaveLength(exchanges);

      await logInAs(page, 'alice');
      await page.getByRole('link', { name: 'alice@example.com' }).waitFor();
      expect(page.url()).toBe(asked);
      const { entries } = await (await page.context().newCDPSession(page)).send('Page.getNavigationHistory');
      expect(entries.filter(({ url }) => url.includes('code='))).toEqual([]);

      // From a link to the form, too.
      await open(page, 'Access');
      await open(page, 'Roles');
      await open(page, 'Use another token');
      await logInAs(page, 'alice');
      await page.getByRole('region', { name: 'Your roles' }).waitFor();
    }));

  test('names the redirect address to allow, signs in with a JWT, and deletes a method', async () => {
    const common = { TokenLocality: 'local', MaxTokenTTL: '1h' };
    const Config = { OIDCDiscoveryURL: provider.issuer, BoundAudiences: ['steppe'] };
    await agent.put('/v1/acl/auth-method', { ...common, Name: 'ci', Type: 'JWT', Config });
    await agent.put('/v1/acl/binding-rule', { AuthMethod: 'ci', BindType: 'management' });
    const elsewhere = provider.methodConfig('https://steppe.example/ui/settings/tokens');
    await agent.put('/v1/acl/auth-method', { ...common, Name: 'old', Type: 'OIDC', Config: elsewhere });
    const iat = Math.floor(Date.now() / 1_000);
    const jwt = await provider.sign({ iss: provider.issuer, aud: 'steppe', iat, exp: iat + 600 });
    await visit('namespaces', async (page) => {
      await press(page, 'Sign in with old');
      await alert(page, `Add ${proxy.url}/ui/settings/tokens to the allowed redirect URIs of "old"`);
      await page.getByLabel('Credential').selectOption('ci');
      await page.getByLabel('JSON Web Token').fill('nonsense');
      await press(page, 'Sign in');
      await alert(page, 'unable to validate provided token');
      await page.getByLabel('JSON Web Token').fill(jwt);
      await press(page, 'Sign in');
      await page.getByRole('link', { name: 'JWT-ci' }).waitFor();
      await page.keyboard.type('/single sign');
      await page.getByRole('option', { name: /Auth methods/ }).click();
      const row = page.getByRole('row', { name: /^old/ });
      await confirm(row, 'Delete');
      await row.waitFor({ state: 'detached' });
    });
  });
});
