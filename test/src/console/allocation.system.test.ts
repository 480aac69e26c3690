import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster, PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

describeWith(CHROMIUM, 'chromium is not installed')('allocations and agents in the console', () => {
  let cluster: ConsoleCluster;
  beforeAll(async () => {
    cluster = await ConsoleCluster.start();
  });
  afterAll(() => cluster.stop());

  test('read logs and files of an allocation, and see its usage', async () => {
    const id = await cluster.runningAllocation('web');
    await cluster.visit(
      `allocations/${id}`,
      async (page) => {
        const log = page.getByRole('log');
        await log.getByText('hello').waitFor();
        await page.getByLabel('Output').selectOption('stderr');
        await log.getByText('careful').waitFor();
        for (const name of ['program/', 'local/', 'notes.txt']) await press(page, name);
        await page.getByText('kept').waitFor();
        await page.reload();
        await page.getByText('kept').waitFor();
        await page.getByRole('img', { name: /^Memory, now / }).waitFor();
      },
      PHONE,
    );
  });

  test('find the healthy instances of a service, and run an action beside one', () =>
    cluster.visit('services', async (page) => {
      await page.getByRole('link', { name: 'shop' }).click();
      const instance = page.getByRole('row', { name: /healthy green shop/ });
      await instance.waitFor();
      await instance.getByRole('link', { name: 'shop' }).click();
      await page.getByText('Sells <b>tea</b>.').waitFor();
      await page.getByRole('link', { name: 'Handbook' }).waitFor();
      expect(await page.getByRole('link', { name: 'Trap' }).count()).toBe(0);
      await page.getByRole('link', { name: 'greet' }).click();
      await page.getByRole('region', { name: 'Network' }).getByText('success').waitFor();
      await page.getByRole('button', { name: 'greet' }).and(page.locator(':focus')).press('Enter');
      await page.getByText('The command has exited.').waitFor();
      await page.locator('.xterm-rows').filter({ hasText: 'good day' }).waitFor();
    }));

  test('take a profile of an agent, and change its scheduler workers', () =>
    cluster.visit('agent', async (page) => {
      await page.getByRole('log').getByText('nomad').first().waitFor();
      await page.getByRole('spinbutton', { name: 'Workers' }).fill('1');
      await press(page, 'Change');
      await page.getByText('1 worker is running.').waitFor();
      // An idle agent has nothing to show.
      const over = new AbortController();
      const asked = cluster.askUntil(over.signal);
      await press(page, 'Profile the CPU for 3 seconds');
      await page.getByRole('button', { name: /^all: 100\.0 %/ }).waitFor();
      over.abort();
      await asked;
    }));
});
