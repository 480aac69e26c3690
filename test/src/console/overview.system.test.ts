import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster, PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

const SECTIONS = [
  'Nodes',
  'Topology',
  'Servers',
  'Agent',
  'Jobs',
  'Services',
  'Evaluations',
  'Variables',
  'Volumes',
  'Namespaces',
  'Access',
  'Overview',
];

describeWith(CHROMIUM, 'chromium is not installed')('the overview and the list of jobs', () => {
  let cluster: ConsoleCluster;
  beforeAll(async () => {
    cluster = await ConsoleCluster.start();
  });
  afterAll(() => cluster.stop());

  test('go from the overview to every section, and see what has failed', () =>
    cluster.visit('', async (page) => {
      await page.getByRole('row', { name: /crash\.once\[0\] failed Exit Code: 3/ }).waitFor();
      for (const name of SECTIONS) {
        await page.getByRole('navigation').getByRole('link', { name }).click();
        await heading(page, name).waitFor();
      }
    }));

  test('find jobs, and share the view', () =>
    cluster.visit('jobs', async (page) => {
      const web = page.getByRole('link', { name: 'web', exact: true });
      const crash = page.getByRole('link', { name: 'crash', exact: true });
      await web.waitFor();
      await page.getByLabel('Type').selectOption('batch');
      await web.waitFor({ state: 'detached' });
      await page.getByLabel('Name', { exact: true }).fill('CRA');
      await page.getByRole('link', { name: 'resize' }).waitFor({ state: 'detached' });
      await page.reload();
      await crash.waitFor();
      expect(await page.getByRole('row').count()).toBe(2);
      await page.getByRole('searchbox', { name: 'Search jobs' }).fill('too-b');
      await page.getByRole('link', { name: 'Job too-big' }).click();
      await heading(page, 'too-big').waitFor();
      await page.getByText('1 node does not have enough memory.').waitFor();
    }));

  test('see another region, and its agents', async () => {
    const other = await startBuiltAgent('-node=beech', '-region=north');
    try {
      await cluster.request('PUT', `/v1/agent/join?address=${other.host}:4648`);
      await cluster.visit('jobs', async (page) => {
        await page.getByLabel('Region').selectOption('north');
        await page.getByText('There are no jobs.').waitFor();
        await page.getByRole('link', { name: 'Nodes' }).click();
        await page.getByRole('link', { name: 'beech' }).waitFor();
        await page.getByRole('link', { name: 'Agent' }).click();
        await page.reload();
        await page.getByText('"Region": "north"').waitFor();
        await page.getByLabel('Region').selectOption('global');
        await page.getByText(/\d running/).waitFor();
      });
    } finally {
      other.program.kill('SIGINT');
      await other.program.exit;
    }
  });
});
