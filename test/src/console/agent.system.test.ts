import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import type { Locator, Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { askUntil, setUpConsole } from './console-agent.js';
import { confirm, press } from './page-actions.js';

/** An extension that holds 64 MiB of buffers, and stalls the agent once. */
const WASTEFUL = `import { execFileSync } from 'node:child_process';
function waitForBackup() { execFileSync('sleep', ['1.5']); }
globalThis.uploads = Buffer.alloc(2 ** 26, 1);
process.once('SIGWINCH', waitForBackup);
export default () => [];`;

const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });

describeWith(CHROMIUM, 'chromium is not installed')('the page of an agent in the console', () => {
  const config = 'extension "wasteful" { module = "./wasteful.mjs" }';
  const { cluster, agent, visit } = setUpConsole({ jobs: [], config });
  cluster.write('wasteful.mjs', WASTEFUL);

  test.each([
    ['servers', 'alder.global', /of=server:alder\.global$/],
    ['clients', 'Open', /of=node:[\da-f-]{36}$/],
  ])('the list of %s links to it', (list, link, address) =>
    visit(list, async (page) => {
      await page.getByRole('link', { name: link, exact: true }).click();
      await page.getByRole('log').getByText('nomad').first().waitFor();
      expect(page.url()).toMatch(address);
    }),
  );

  test('changes the scheduler workers', () =>
    visit('agent', async (page) => {
      await page.getByRole('link', { name: 'Settings' }).click();
      await page.getByRole('spinbutton', { name: 'Workers' }).fill('1');
      await press(page, 'Change');
      await page.getByText('1 worker is running.').waitFor();
      await page.getByText('A change lasts until the agent restarts.').waitFor();
    }));

  test('keeps scheduler workers that somebody has changed just before the form is sent', () =>
    visit(
      'agent?tab=settings',
      async (page) => {
        const path = '/v1/agent/schedulers/config';
        const theirs = { num_schedulers: 1, enabled_schedulers: ['_core', 'batch', 'service'] };
        await page.route(`**${path}*`, async (route) => {
          if (route.request().method() === 'PUT') await agent.put(path, theirs);
          await route.continue();
        });
        await page.getByRole('spinbutton', { name: 'Workers' }).fill('0');
        await press(page, 'Change');
        await page.getByText('Someone else has just changed this setting, so nothing was saved.').waitFor();
        expect(await agent.json(path)).toMatchObject(theirs);
        await page.unrouteAll({ behavior: 'ignoreErrors' });
      },
      { expected: /status of 409/ },
    ));

  test('shows the memory, and CPU, heap and block profiles', () =>
    visit('agent', async (page) => {
      await page.getByRole('log').getByText('nomad').first().waitFor();
      agent.program.kill('SIGWINCH');
      await page.getByRole('log').getByText('waitForBackup').first().waitFor();
      await page.getByRole('link', { name: 'Profile' }).click();
      await card(page, 'Memory and event loop')
        .getByText(/\d MiB/)
        .first()
        .waitFor();

      await press(page, 'Show stalls');
      await card(page, 'Block profile')
        .getByRole('button', { name: /^waitForBackup/ })
        .waitFor();
      await press(page, 'Profile the heap');
      await card(page, 'Heap profile')
        .getByRole('row', { name: /^\(buffers\).* MiB/ })
        .waitFor();

      // An idle agent has nothing to show.
      const over = new AbortController();
      const asked = askUntil(agent, over.signal);
      await press(page, 'Profile the CPU for 3 seconds');
      await card(page, 'CPU profile')
        .getByRole('button', { name: /^all: 100\.0 %/ })
        .waitFor();
      over.abort();
      await asked;
    }));

  test('shows true figures if a second profile lacks the function that is zoomed in on', () =>
    visit('agent?tab=profile', async (page) => {
      const profiles = ['main;old 3000000\nmain;other 1000000\n', 'main;new 4000000\n'];
      await page.route('**/pprof/block*', (route) => route.fulfill({ body: profiles.shift() ?? '' }));
      await press(page, 'Show stalls');
      await page.getByRole('button', { name: /^old: 75/ }).click();
      await press(page, 'Show stalls');
      await page.getByRole('button', { name: /^main: 100\.0 % \(4 ms\), before 100\.0 %/ }).waitFor();
    }));

  test('downloads a heap snapshot after a warning', () =>
    visit('agent', async (page) => {
      await page.getByRole('link', { name: 'Profile' }).click();
      const download = page.waitForEvent('download');
      expect(await confirm(page, 'Download a snapshot')).toContain('secrets');
      const text = readFileSync(await (await download).path(), 'utf8');
      expect(JSON.parse(text)).toMatchObject({ snapshot: { node_count: expect.any(Number) } });
    }));
});
