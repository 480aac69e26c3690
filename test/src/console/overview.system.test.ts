import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { Locator, Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole } from './console-agent.js';
import { JOBS, serviceJob } from './console-jobs.js';
import { PHONE } from './console-page.js';
import { stageIncident, startSpareNode } from './incident.js';
import { heading } from './page-actions.js';

const SECTIONS = [
  'Nodes',
  'Topology',
  'Servers',
  'Agent',
  'Apps',
  'Jobs',
  'Services',
  'Evaluations',
  'Variables',
  'Volumes',
  'Namespaces',
  'Access',
  'Overview',
];

const LAPTOP = { width: 1366, height: 820 };
const ALL_IS_WELL = 'All is well';
/** The label, subject and cause of each. */
const PROBLEMS = [
  /failing.*crash.*Exit Code: 3/,
  /failing.*mailer.*Keeps restarting: Exit Code: 7/,
  /blocked.*too-big.*cannot be placed: Not enough memory/,
  /degraded.*checkout.*Version 1 was reverted.*Exit Code: 2/,
  /draining.*birch.*kernel upgrade.*deadline in 4 hours/,
];

const card = (page: Page, name: string): Locator => page.getByRole('region', { name, exact: true });
const row = (page: Page, name: string, hasText: RegExp): Locator =>
  card(page, name).getByRole('listitem').filter({ hasText });
const jobLink = (page: Page, name: string): Locator => page.getByRole('link', { name, exact: true });

async function measureBottom(part: Locator): Promise<number> {
  const { y = Infinity, height = 0 } = (await part.boundingBox()) ?? {};
  return y + height;
}

describeWith(CHROMIUM, 'chromium is not installed')('the overview and the list of jobs', () => {
  // Whether a container engine is healthy depends on the machine.
  const config = 'client { options { "driver.denylist" = "docker,podman" } }';
  // The check of the shop would add a problem until it passes.
  const { cluster, agent, visit } = setUpConsole({ config, jobs: JOBS.filter((job) => !job.includes('job "shop"')) });
  beforeAll(() => Promise.all([startSpareNode(cluster, agent), stageIncident(agent)]));

  test('each problem is on the first screen with its cause, the worst first', () =>
    visit(
      '',
      async (page) => {
        for (const problem of PROBLEMS) await row(page, 'Problems', problem).waitFor();
        await page.getByRole('heading', { name: '5 problems need attention' }).waitFor();
        const texts = await card(page, 'Problems').getByRole('listitem').allTextContents();
        expect(texts).toEqual(PROBLEMS.map((problem) => expect.stringMatching(problem)));
        expect(await measureBottom(card(page, 'Problems'))).toBeLessThan(LAPTOP.height / 2);
        const clipped = `[...document.querySelectorAll('.problem-rows .cause')].filter((e) => e.scrollHeight > e.clientHeight + 1).length`;
        expect(await page.evaluate(clipped)).toBe(0);
        expect(await page.getByText(ALL_IS_WELL).count()).toBe(0);
        await row(page, 'Deployments', /too-big.*job blocked.*0 of 1 healthy/).waitFor();
        await row(page, 'Recent events', /checkout.*Version 1 failed, reverted to version 0/)
          .locator('time')
          .waitFor();
      },
      { viewport: LAPTOP },
    ));

  test('go from the overview to every section', () =>
    visit('', async (page) => {
      for (const name of SECTIONS) {
        await page.getByRole('navigation').getByRole('link', { name, exact: true }).click();
        await heading(page, name).waitFor();
      }
    }));

  test('go from a count to its jobs, on a phone', () =>
    visit(
      '',
      async (page) => {
        await page.getByRole('link', { name: '2 failing' }).click();
        await page.getByRole('row', { name: /mailer.*failing.*Keeps restarting: Exit Code: 7/ }).waitFor();
        await eventually(async () => expect(await jobLink(page, 'web').count()).toBe(0));
      },
      PHONE,
    ));

  test('find jobs, and share the view', () =>
    visit('jobs?status=dead', async (page) => {
      await jobLink(page, 'crash').waitFor();
      await eventually(async () => expect(await jobLink(page, 'web').count()).toBe(0));
      await page.getByLabel('Status').selectOption('');
      await page.getByRole('row', { name: /^web healthy .*2 \/ 2/ }).waitFor();
      await page.getByLabel('Type').selectOption('parameterized');
      await jobLink(page, 'web').waitFor({ state: 'detached' });
      await jobLink(page, 'resize').waitFor();
      await page.getByLabel('Type').selectOption('');
      await page.getByLabel(/^Health/).selectOption('needs attention');
      await page.getByLabel('Name', { exact: true }).fill('TOO');
      await page.waitForURL(/text=TOO/);
      await page.reload();
      await jobLink(page, 'too-big').waitFor();
      await eventually(async () => expect(await page.getByRole('row').count()).toBe(2));
      await jobLink(page, 'too-big').click();
      await heading(page, 'too-big').waitFor();
    }));

  test('nothing is green if the servers do not report health', () =>
    visit(
      'nothing',
      async (page) => {
        await page.route(/v1\/(jobs\/health|nodes\/counts)/, (route) => route.fulfill({ status: 404 }));
        await page.goto(`${agent.url}/ui/`);
        await page.getByText('The health of jobs and nodes cannot be read.').waitFor();
        await page.getByRole('navigation').getByRole('link', { name: 'Jobs' }).click();
        await page.getByText('The agent responded with status 404.', { exact: true }).waitFor();
        await eventually(async () => expect(await page.locator('main .tone-success').count()).toBe(0));
      },
      { expected: /404/ },
    ));

  test('another region shows how to start, and that all is well', async () => {
    const other = await cluster.add({ name: 'beech', isDev: true, flags: ['-region=north'], config }).start();
    try {
      await agent.put(`/v1/agent/join?address=${other.host}:4648`);
      await visit('jobs', async (page) => {
        await page.getByLabel('Region').and(page.locator('select')).selectOption('north');
        await card(page, 'Get started').waitFor();
        const Job = await agent.put('/v1/jobs/parse', { JobHCL: serviceJob('sound') });
        await fetch(`${other.url}/v1/jobs`, { method: 'PUT', body: JSON.stringify({ Job }) });
        await row(page, 'Recent events', /sound.*Version 0 deployed/).waitFor();
        expect(await row(page, 'Recent events', /sound/).count()).toBe(1);
        await page.getByRole('group', { name: 'Jobs' }).getByRole('link', { name: '1 healthy' }).waitFor();
        await page.getByRole('heading', { name: ALL_IS_WELL }).waitFor();
        await page.getByRole('link', { name: '1 ready' }).click();
        await page.getByRole('link', { name: 'beech' }).first().waitFor();
        await page.reload();
        await page.getByRole('link', { name: 'beech' }).first().waitFor();
        await page.getByLabel('Region').and(page.locator('select')).selectOption('global');
        await page.getByRole('heading', { name: /problems need attention/ }).waitFor();
      });
    } finally {
      await other.stop();
    }
  });
});
