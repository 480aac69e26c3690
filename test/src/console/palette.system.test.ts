import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster, PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

describeWith(CHROMIUM, 'chromium is not installed')('the command palette', () => {
  let cluster: ConsoleCluster;
  beforeAll(async () => {
    cluster = await ConsoleCluster.start();
  });
  afterAll(() => cluster.stop());

  test('create a namespace, which no other one replaces, and delete it', () =>
    cluster.visit('namespaces', async (page) => {
      await page.getByLabel('Name', { exact: true }).fill('apps');
      await page.getByLabel('Description').fill('of the shop');
      await press(page, 'Create');
      await page.getByRole('row', { name: /apps of the shop all/ }).waitFor();
      await page.getByLabel('Name', { exact: true }).fill('apps');
      await press(page, 'Create');
      await page.getByText('There is already a namespace "apps".').waitFor();
      expect(await confirm(page.getByRole('row', { name: /apps/ }), 'Delete')).toContain('"apps" will be deleted.');
      await page.getByRole('row', { name: /apps/ }).waitFor({ state: 'detached' });
    }));
});
