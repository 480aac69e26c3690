import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { Locator, Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole, waitForAllocation } from './console-agent.js';
import { serviceJob } from './console-jobs.js';
import { PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

const SHOP = serviceJob('shop').replace(
  'count = 1',
  `count = 1
    network {
      port "http" {}
    }
    service {
      name     = "frontend"
      port     = "http"
      provider = "nomad"
    }`,
);

const paletteOf = (page: Page): Locator => page.getByRole('dialog', { name: 'Command palette' });

/** Types a text into the open palette. @returns the first result of a kind that contains the expected text */
async function find(page: Page, text: string, kind: string, expected: string = text): Promise<Locator> {
  await paletteOf(page).getByRole('combobox').fill(text);
  const group = paletteOf(page).getByRole('group', { name: kind, exact: true });
  const option = group.getByRole('option').filter({ hasText: expected }).first();
  await option.waitFor();
  return option;
}

describeWith(CHROMIUM, 'chromium is not installed')('the command palette', () => {
  const { agent, visit } = setUpConsole({ jobs: [SHOP] });
  let allocation = '';
  let address = '';
  beforeAll(async () => {
    allocation = await waitForAllocation(agent, 'shop');
    await agent.put('/v1/var/billing/db', { Items: { user: 'ann' } });
    await agent.put('/v1/volume/host/create', { Volume: { Name: 'uploads', PluginID: 'mkdir' } });
    address = await eventually(async () => {
      const [instance] =
        await agent.json<readonly { readonly Address: string; readonly Port: number }[]>('/v1/service/frontend');
      if (instance === undefined) throw new Error('the service is not registered');
      return `${instance.Address}:${instance.Port}`;
    });
  });

  test('finds every kind of object, and remembers what was opened', () =>
    visit('namespaces', async (page) => {
      const first = async (list: string): Promise<string> =>
        (await agent.json<readonly { readonly ID: string }[]>(`/v1/job/shop/${list}`))[0]?.ID.slice(0, 8) ?? '';
      await heading(page, 'Namespaces').waitFor();
      await page.keyboard.press('Control+k');
      await find(page, 'shop', 'Jobs', 'default');
      await find(page, 'shop', 'Allocations', `${allocation.slice(0, 8)} · alder`);
      await find(page, allocation.slice(0, 6), 'Allocations', 'shop.app[0]');
      await find(page, 'app', 'Task groups');
      await find(page, 'progr', 'Tasks', 'shop.app');
      await find(page, 'aldr', 'Nodes', 'ready');
      const [node] = await agent.json<readonly { readonly Address: string }[]>('/v1/nodes');
      await find(page, node?.Address ?? '', 'Nodes', 'alder');
      await find(page, 'alder', 'Servers');
      await find(page, 'front', 'Services');
      await find(page, address, 'Services', 'frontend');
      await find(page, await first('evaluations'), 'Evaluations');
      await find(page, await first('deployments'), 'Deployments');
      await find(page, 'upl', 'Volumes');
      await find(page, 'default', 'Namespaces');
      await find(page, 'default', 'Node pools');
      await find(page, 'new vol', 'Actions', 'New volume');
      await paletteOf(page).getByRole('combobox').fill('"(\\[ <b>');
      await page.getByText('Nothing matches').waitFor();
      await (await find(page, 'billing', 'Variables')).click();
      await page.waitForURL('**/variables/var/billing/db@default');
      await page.getByRole('button', { name: /^Search.* K$/ }).click();
      await find(page, '', 'Recent', 'billing/db');
    }));

  test('keeps the keys that are typed while it loads, and works without fuzzy search', () =>
    visit(
      'namespaces',
      async (page) => {
        await page.getByRole('row', { name: /default/ }).waitFor();
        let release = (): void => undefined;
        const typed = new Promise<void>((resolve) => (release = resolve));
        await page.route('**/part-*.js', (route) => typed.then(() => route.continue()));
        await page.route('**/v1/search/fuzzy*', (route) =>
          route.fulfill({ status: 400, body: 'fuzzy search is not enabled' }),
        );
        await page.keyboard.type('/frontend\n');
        release();
        await page.waitForURL('**/services/frontend@default');
        await page.keyboard.press('/');
        await find(page, 'upl', 'Volumes');
        await find(page, 'progr', 'Tasks', 'shop.app');
      },
      { ...PHONE, expected: /status of 400/ },
    ));

  test('has shortcuts, and runs the actions of the page, which still confirm', () =>
    visit(`allocations/${allocation}`, async (page) => {
      await page.getByRole('button', { name: /^Stop/ }).first().waitFor();
      await page.keyboard.press('/');
      await (await find(page, 'stop', 'This page')).click();
      await press(page.getByRole('dialog', { name: /^Stop/ }), 'Cancel');
      await page.keyboard.press('?');
      await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).getByText('Namespaces').waitFor();
      await page.keyboard.press('Escape');
      // Both keys at once, because a sequence times out.
      await page.evaluate(
        'for (const key of "gp") document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }))',
      );
      await heading(page, 'Namespaces').waitFor();
      await page.keyboard.press('/');
      await find(page, '', 'Pages', 'Overview');
      await page.keyboard.press('ArrowUp');
      await page.getByRole('option', { name: 'Keyboard shortcuts', selected: true }).waitFor();
      await page.keyboard.type('new namespace\n');
      const name = page.getByLabel('Name', { exact: true });
      await name.pressSequentially('gj/?');
      expect(await name.inputValue()).toBe('gj/?');
    }));

  test('stops jobs and drains nodes from any page, after a confirmation', () =>
    visit(`allocations/${allocation}`, async (page) => {
      await page.getByRole('button', { name: /^Stop/ }).first().waitFor();
      await page.keyboard.press('/');
      await (await find(page, 'stop sho', 'Actions', 'Stop shop')).click();
      await page.getByRole('dialog', { name: 'Stop' }).getByText('The job can be started again.').waitFor();
      await press(page.getByRole('dialog', { name: 'Stop' }), 'Cancel');
      await page.keyboard.press('/');
      await (await find(page, 'drain', 'Actions', 'Drain alder')).click();
      await page
        .getByRole('dialog', { name: /^Drain/ })
        .getByText('alder')
        .waitFor();
    }));

  test('leads to namespaces, which are created without replacing others, and deleted', () =>
    visit(
      'namespaces',
      async (page) => {
        const create = async (): Promise<void> => {
          await page.getByRole('link', { name: 'New namespace' }).click();
          await page.getByLabel('Name', { exact: true }).fill('apps');
          await press(page, 'Create namespace');
        };
        const row = page.getByRole('row', { name: /apps/ });
        await create();
        await row.getByRole('link', { name: 'Edit' }).click();
        await page.getByRole('region', { name: 'Edit namespace' }).getByLabel('Description').fill('of the shop');
        await press(page, 'Save namespace');
        await page.getByRole('row', { name: /apps of the shop all/ }).waitFor();
        await create();
        await page.getByText('Another namespace already has this name.').waitFor();
        expect(await confirm(row, 'Delete')).toContain('"apps" will be deleted.');
        await row.waitFor({ state: 'detached' });
      },
      { expected: /status of 409/ },
    ));
});
