import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster, PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

describeWith(CHROMIUM, 'chromium is not installed')('nodes in the console', () => {
  let cluster: ConsoleCluster;
  beforeAll(async () => {
    cluster = await ConsoleCluster.start();
  });
  afterAll(() => cluster.stop());

  test('drain a node, and cancel it', () =>
    cluster.visit(
      'clients',
      async (page) => {
        await page.getByRole('link', { name: 'alder' }).click();
        expect(await confirm(page, 'Drain')).toContain('All allocations will migrate to other nodes.');
        await press(page, 'Cancel the drain');
        await page.getByRole('button', { name: 'Mark ineligible' }).waitFor();
      },
      PHONE,
    ));
});
