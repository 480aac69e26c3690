import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole, submitJob, waitForAllocation } from './console-agent.js';
import { PHONE } from './console-page.js';
import { press } from './page-actions.js';

/** A service whose one task runs a shell script. */
const scriptJob = (name: string, script: string, group: string): string => `
job "${name}" {
  group "app" {
    ${group}
    task "program" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", ${JSON.stringify(script)}]
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }
}`;

const LOOPING = scriptJob(
  'looping',
  String.raw`printf '\033[31mno database\033[0m\n' >&2; exit 7`,
  'restart {\n delay = "1h"\n interval = "24h"\n }',
);
const TICKING = scriptJob(
  'ticking',
  'echo "warning $NOMAD_ALLOC_INDEX" >&2; n=0; while sleep 0.5; do n=$((n + 1)); echo "tick $NOMAD_ALLOC_INDEX.$n"; done',
  'count = 2',
);
const BUSY = `
job "busy" {
  group "app" {
    task "program" {
      driver = "node"
      config { module = "local/main.cjs" }
      template {
        destination = "local/main.cjs"
        data        = "setInterval(function hotSpot() { for (const end = Date.now() + 10; Date.now() < end; ); }, 50)"
      }
    }
  }
}`;

describeWith(CHROMIUM, 'chromium is not installed')('allocations and agents in the console', () => {
  const { agent, visit } = setUpConsole();
  beforeAll(async () => {
    for (const job of [LOOPING, TICKING]) await submitJob(agent, job);
  });

  test('read logs and files of an allocation', async () => {
    const id = await waitForAllocation(agent, 'web');
    await visit(
      `allocations/${id}?log=program`,
      async (page) => {
        const log = page.getByRole('log');
        await log.getByText('hello').waitFor();
        await log.getByText('careful').waitFor();
        await page.getByLabel('Output').selectOption('stderr');
        await log.getByText('hello').waitFor({ state: 'detached' });
        await log.getByText('careful').waitFor();
        await page.getByRole('link', { name: 'Files' }).click();
        for (const name of ['program/', 'local/', 'notes.txt']) await press(page, name);
        await page.getByText('kept').waitFor();
        await page.reload();
        await page.getByText('kept').waitFor();
      },
      PHONE,
    );
  });

  test('see the heap of a Node.js task, and profile it', async () => {
    await submitJob(agent, BUSY);
    await visit(`allocations/${await waitForAllocation(agent, 'busy')}`, async (page) => {
      await page.getByText(/^p99 [\d.]+ ms, max/).waitFor();
      await press(page, 'Profile CPU');
      await page
        .getByRole('button', { name: /^hotSpot \/local\/main.cjs:1.* % \(\d+ samples?\)/ })
        .first()
        .waitFor();
    });
    await agent.json('/v1/job/busy', { method: 'DELETE' });
  });

  test('see first why an allocation restarts, when it will, and its stderr', async () => {
    const id = await eventually(async () => {
      const [allocation] = await agent.json<readonly { ID: string }[]>('/v1/job/looping/allocations');
      expect(allocation).toMatchObject({ Problem: { Status: 'restarting', Task: 'program', Reason: 'Exit Code: 7' } });
      return allocation?.ID;
    });
    await visit(`allocations/${id}`, async (page) => {
      const callout = page.locator('.callout').filter({ hasText: 'Task "program" is restarting' });
      await callout.getByText('Exit Code: 7').waitFor();
      await callout.getByText(/The next attempt is in/).waitFor();
      await callout.getByText('no database', { exact: true }).waitFor();
      await callout.getByRole('link', { name: 'View logs' }).click();
      await page.getByRole('log').getByText('no database').waitFor();
    });
  });

  test('follow, search and pause the logs of all allocations of a job', () =>
    visit('jobs/ticking@default?tab=logs', async (page) => {
      const log = page.getByRole('log');
      for (const text of ['warning 0', 'warning 1']) {
        await log.getByText(text, { exact: true }).waitFor();
      }
      await log
        .getByText(/^tick 0/)
        .last()
        .waitFor();
      // A running deployment has a button of the same name.
      await press(page.getByRole('region').filter({ has: log }), 'Pause');
      const last = await log
        .getByText(/^tick 0/)
        .last()
        .innerText();
      await press(page, 'Follow');
      await log.getByText(`tick 0.${Number(last.split('.')[1]) + 1}`, { exact: true }).waitFor();
      await page.getByRole('searchbox', { name: 'Search the lines' }).fill('WARNING 1');
      await log.getByText('warning 0').waitFor({ state: 'detached' });
      await log.getByRole('link').click();
      await page.getByRole('heading', { level: 1, name: 'ticking.app[1]' }).waitFor();
    }));

  test('see the checks of an allocation, and run an action from a link', async () => {
    const id = await waitForAllocation(agent, 'shop');
    await visit(`allocations/${id}?terminal=program&action=greet`, async (page) => {
      await page.getByRole('button', { name: 'greet' }).and(page.locator(':focus')).press('Enter');
      await page.getByText('The command has exited.').waitFor();
      await page.getByRole('group', { name: 'Tabs' }).getByRole('link', { name: 'Overview' }).click();
      await page.getByRole('region', { name: 'Network' }).getByText('success').waitFor();
      await page.getByRole('link', { name: 'Terminal' }).click();
      await page.locator('.xterm-rows').filter({ hasText: 'good day' }).waitFor();
    });
  });

  test('find the healthy instances of a service, and the notes of their job', () =>
    visit('services', async (page) => {
      await page.getByRole('link', { name: 'shop' }).first().click();
      await page
        .getByRole('row', { name: /healthy.*green/ })
        .getByRole('link', { name: 'shop' })
        .first()
        .click();
      await page.getByText('Sells <b>tea</b>.').waitFor();
      await page.getByRole('link', { name: 'Handbook' }).waitFor();
      expect(await page.getByRole('link', { name: 'Trap' }).count()).toBe(0);
    }));
});
