import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ConsoleEntry } from '@steppe/extension';
import { ContainerModule } from 'inversify';
import { join } from 'node:path';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startServerAgent, type TestAgent } from '../kit/test-agent.js';
import { root } from '../workspace/workspace-dirs.js';
import { ConsoleBrowser, PHONE } from './console-page.js';
import { PrefixProxy } from './prefix-proxy.js';

/** Sources of pages, by name. */
const PAGES = {
  tour: `export default async ({ element, client, signal, path, navigate }) => {
    const add = (name, fields) => element.append(Object.assign(document.createElement(name), fields));
    signal.addEventListener('abort', () => (globalThis.left ??= []).push(path));
    add('p', { textContent: 'at "' + path + '" in ' + (await client.get('/v1/regions')) });
    add('a', { textContent: 'Deeper', href: 'extensions/tour/a%2Fb/c' });
    add('button', { textContent: 'Leave', onclick: () => navigate('/jobs') });
  };`,
  syntax: 'export default {{',
  empty: 'export const a = 1;',
  throws: 'export default () => { throw new Error("no luck"); };',
  rejects: 'export default ({ client }) => client.get("/v1/job/none");',
  markup: 'export default ({ element }) => { element.innerHTML = "<b>a</b>"; };',
  later: `export default ({ signal }) => {
    addEventListener('error', (event) => event.preventDefault(), { signal });
    setTimeout(() => { throw new Error('too late'); });
  };`,
};
const entries = new ContainerModule(({ bind }) => {
  for (const [name, source] of Object.entries(PAGES)) {
    bind(ConsoleEntry).toConstantValue({ name, title: `The ${name} page`, page: { source } });
  }
});

describeWith(CHROMIUM, 'chromium is not installed')('contributed pages of the console', () => {
  let agent: TestAgent;
  let browser: ConsoleBrowser;
  let proxy: PrefixProxy;
  beforeAll(async () => {
    const consoleDirectory = join(root, 'apps/server/dist/bundle/console');
    const settings = { ui: { enabled: true, consul: { uiUrl: 'https://consul.example/ui' } } };
    agent = await startServerAgent({ consoleFolder: consoleDirectory, settings, modules: [entries] });
    [browser, proxy] = await Promise.all([ConsoleBrowser.start(), PrefixProxy.start('/cluster', agent.url)]);
  });
  afterAll(async () => {
    await browser.stop();
    await proxy.stop();
    await agent.stop();
  });

  test('have deep links that survive a reload, below a path prefix and on a phone', () =>
    browser.visit(
      `${proxy.url}/ui/jobs`,
      async (page) => {
        await page.getByRole('button', { name: 'Menu' }).click();
        await page.getByRole('group', { name: 'Integrations' }).getByRole('link', { name: 'Consul' }).waitFor();
        await page.getByRole('link', { name: 'The tour page' }).click();
        await page.getByText('at "" in global').waitFor();
        await page.getByRole('link', { name: 'Deeper' }).click();
        await page.getByText('at "/a%2Fb/c"').waitFor();
        expect(page.url()).toBe(`${proxy.url}/ui/extensions/tour/a%2Fb/c`);
        expect(await page.evaluate('globalThis.left')).toEqual(['']);
        await page.reload();
        await page.getByText('at "/a%2Fb/c"').waitFor();
        await page.getByRole('button', { name: 'Leave' }).click();
        await page.getByRole('heading', { name: 'Jobs' }).waitFor();
        await page.goBack();
        await page.getByText('at "/a%2Fb/c"').waitFor();
      },
      PHONE,
    ));

  test('that fail are named, and leave the console working', () =>
    browser.visit(
      `${agent.url}/ui/extensions/none`,
      async (page) => {
        await page.getByRole('heading', { name: 'Page not found' }).waitFor();
        const reasons = {
          syntax: 'Unexpected',
          empty: 'Its default export is not a function',
          throws: 'no luck',
          rejects: 'This job does not exist',
          markup: 'TrustedHTML',
          later: 'too late',
        };
        for (const [name, reason] of Object.entries(reasons)) {
          await page.getByRole('link', { name: `The ${name} page` }).click();
          await page
            .getByRole('alert')
            .filter({ hasText: `The page "${name}" failed` })
            .getByText(reason)
            .waitFor();
        }
        await page.keyboard.type('/the tour page\n');
        await page.getByText('at "" in global').waitFor();
        expect(await page.getByRole('alert').count()).toBe(0);
      },
      { expected: /TrustedHTML|v1\/job\/none/ },
    ));
});
