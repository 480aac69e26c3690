import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { Locator, Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole, submitJob, waitForAllocation } from './console-agent.js';
import { PHONE } from './console-page.js';
import { heading, press, shrinkPages } from './page-actions.js';

/** Keeps a drain going, because batch allocations stay until its deadline. */
const LONG_BATCH = `
job "reindex" {
  type = "batch"
  group "work" {
    task "program" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1000"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }
}`;

const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });

/** A script that tells whether a chart has a pixel in the colour of the used amount. */
const HAS_USED_PIXEL = `(() => {
  const canvas = document.querySelector('.usage-plot canvas');
  if (canvas === null || canvas.width === 0) return false;
  const colour = Number.parseInt(getComputedStyle(canvas).getPropertyValue('--used').slice(1), 16);
  // Chromium warns if one canvas is read repeatedly.
  const copy = new OffscreenCanvas(canvas.width, canvas.height).getContext('2d');
  copy.drawImage(canvas, 0, 0);
  const pixels = new DataView(copy.getImageData(0, 0, canvas.width, canvas.height).data.buffer);
  for (let at = 0; at < pixels.byteLength; at += 4) if (pixels.getUint32(at) >>> 8 === colour) return true;
  return false;
})()`;

const REVISIT = `for (const value of [true, false]) {
  Object.defineProperty(document, 'hidden', { value, configurable: true });
  document.dispatchEvent(new Event('visibilitychange'));
}`;

describeWith(CHROMIUM, 'chromium is not installed')('nodes in the console', () => {
  const { agent, visit } = setUpConsole({ jobs: [LONG_BATCH] });
  beforeAll(async () => {
    await waitForAllocation(agent, 'reindex');
  });

  test('drain a node, follow its progress, and cancel it', () =>
    visit(
      'clients',
      async (page) => {
        await page.getByRole('link', { name: 'alder' }).click();
        await press(page, 'Drain');
        const dialog = page.getByRole('dialog', { name: 'Drain' });
        await dialog.getByLabel('Minutes').fill('-5');
        await dialog.getByText('The deadline must be a positive number').waitFor();
        await dialog.getByLabel('Minutes').fill('90');
        await dialog.getByLabel('Message').fill('new <b>kernel</b>');
        await dialog.getByText('Any that remain after 90 minutes will be stopped.').waitFor();
        await press(dialog, 'Drain');
        await page.getByText('The node is draining: new <b>kernel</b>').waitFor();
        await page.getByText('0 of 1 allocation stopped. Waiting for 1 batch allocation').waitFor();

        await page.goto(`${agent.url}/ui/clients?status=ready`);
        await page.getByText('No node matches these filters.').waitFor();
        await page.getByLabel('Status').selectOption('draining');
        await page
          .getByRole('row', { name: /draining new <b>kernel/ })
          .getByRole('link')
          .click();
        await press(page, 'Cancel and stay ineligible');
        await page.getByText('The node is ineligible').waitFor();
        await press(page, 'Mark eligible');
        await page.getByRole('button', { name: 'Mark ineligible' }).waitFor();
      },
      PHONE,
    ));

  test('show capacity and reservations', () =>
    visit('topology', async (page) => {
      await card(page, 'Capacity')
        .getByRole('img', { name: /32 MiB reserved, .+ total/ })
        .waitFor();
      const row = card(page, 'Reservations').getByRole('row', { name: /^alder .* 20 MHz of / });
      await row.getByRole('link', { name: 'reindex.work[0]: running' }).waitFor();
    }));

  test('chart the usage of a node, and say when it is stale', () =>
    visit(
      'clients',
      async (page) => {
        await page.getByRole('link', { name: 'alder' }).click();
        await heading(page, 'alder').waitFor();
        await page.getByRole('img', { name: /^CPU, now [\d.]+ .Hz used, .+ reserved, .+Hz total/ }).waitFor();
        await page.getByRole('img', { name: /^Memory, now [\d.]+ .iB used, .+ reserved, .+iB total/ }).waitFor();
        await eventually(async () => expect(await page.evaluate(HAS_USED_PIXEL)).toBe(true));
        await page.emulateMedia({ colorScheme: 'dark' });
        await eventually(async () => expect(await page.evaluate(HAS_USED_PIXEL)).toBe(true));

        // The newest sample is at the right edge, and the other chart follows the cursor.
        const plot = card(page, 'CPU').locator('.u-over');
        await eventually(async () => {
          const { width = 0 } = (await plot.boundingBox()) ?? {};
          await plot.hover({ position: { x: width - 2, y: 20 } });
          expect(await card(page, 'Memory').locator('.usage-tooltip').allInnerTexts()).toEqual([
            expect.stringMatching(/^\d\d:\d\d:\d\d.*total$/s),
          ]);
        });

        const headers = { 'X-Steppe-Error': 'NODE_UNREACHABLE' };
        await page.route('**/v1/client/stats/history*', (route) => route.fulfill({ status: 404, headers }));
        // A page that becomes visible reads at once.
        await page.evaluate(REVISIT);
        await page.getByRole('img', { name: /^CPU, now unknown\. Last known: / }).waitFor();
        await card(page, 'CPU').getByText('The node is unreachable').waitFor();
      },
      { expected: /404.*stats\/history/ },
    ));

  test('page the allocations of a node, and count all of them', async () => {
    await submitJob(agent, LONG_BATCH.replace('reindex', 'second'));
    await waitForAllocation(agent, 'second');
    await visit('clients', async (page) => {
      await shrinkPages(page, /\/v1\/node\/.*\/allocations/);
      await page.getByRole('link', { name: 'alder' }).click();
      const names = page.locator('.allocation-name');
      await eventually(async () => expect(await names.allInnerTexts()).toEqual(['second.work[0]']));
      await press(page, 'Next page');
      await eventually(async () => expect(await names.allInnerTexts()).toEqual(['reindex.work[0]']));
      expect(await page.getByRole('link', { name: 'Allocations' }).locator('.count').innerText()).toBe('2');
      await page.getByRole('link', { name: 'Drivers' }).click();
      expect(page.url()).not.toContain('from=');
    });
  });
});
