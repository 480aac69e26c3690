import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster, PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

describeWith(CHROMIUM, 'chromium is not installed')('the page of a job', () => {
  let cluster: ConsoleCluster;
  beforeAll(async () => {
    cluster = await ConsoleCluster.start();
  });
  afterAll(() => cluster.stop());

  test('see each page from its top, and come back to where they were', () =>
    cluster.visit(
      'jobs/web@default',
      async (page) => {
        await page.getByText('2 of 2 running').waitFor();
        await page.getByRole('region', { name: 'Allocations' }).getByRole('link', { name: 'alder' }).last().click();
        await heading(page, 'alder').waitFor();
        expect(await page.evaluate('scrollY')).toBe(0);
        await page.goBack();
        await page.waitForFunction('scrollY > 100');
      },
      { viewport: { width: 1_280, height: 250 } },
    ));

  test('scale, restart, stop and start a job', async () => {
    const source = serviceJob('scaled');
    await cluster.run(source, { keepsSource: true });
    await cluster.visit(
      'jobs/scaled@default',
      async (page) => {
        // An update that still runs would refuse another one.
        await page.getByText('Deployment completed successfully').waitFor();
        await page.getByLabel('Count').fill('2');
        await press(page, 'Scale');
        await page.getByText('2 of 2 running').waitFor();
        expect(await confirm(page, 'Restart')).toBe(
          'The running tasks of "app" will restart, one allocation at a time.',
        );
        await page.getByText('Restarted 2.').waitFor();
        expect(await confirm(page, 'Stop')).toContain('All allocations of "scaled" will stop.');
        await page.getByText('0 of 2 running').waitFor();
        await press(page, 'Start');
        await page.getByText('2 of 2 running').waitFor();
        const { Version } = await cluster.request<{ readonly Version: number }>('GET', '/v1/job/scaled');
        const path = `/v1/job/scaled/submission?version=${Version}`;
        expect(await cluster.request('GET', path)).toMatchObject({ Source: source });
      },
      PHONE,
    );
  });

  test('promote a canary, and go back to an earlier version', async () => {
    await cluster.run(serviceJob('updated'));
    await cluster.runningAllocation('updated');
    await cluster.run(serviceJob('updated', { greeting: 'welcome', canaries: 1 }));
    await cluster.visit('jobs/updated@default', async (page) => {
      await page.getByText('1 of 1 canaries').waitFor();
      await press(page, 'Promote');
      await page.getByText('Deployment completed successfully').waitFor();
      expect(await confirm(page, 'Revert')).toBe('The job will revert to version 0, which creates a new version.');
      await page.getByText('version 2, priority 50').waitFor();
      await page.getByLabel('Compare each with').selectOption('version 0');
      await page.getByText('No differences.').waitFor();
    });
  });

  test('dispatch a job with a payload, and read what it printed', () =>
    cluster.visit('jobs/resize@default', async (page) => {
      await page.getByLabel('Payload').fill('a small picture');
      expect(await page.getByRole('button', { name: 'Dispatch' }).isDisabled()).toBe(true);
      await page.getByLabel('size').fill('9');
      await press(page, 'Dispatch');
      await page.getByRole('link', { name: /^resize\/dispatch/ }).click();
      await page.getByText('Launched by resize').waitFor();
      // The slash in its name is no directory.
      await page.reload();
      await page
        .getByRole('link', { name: /work\[0\]/ })
        .first()
        .click();
      await page.getByRole('log').getByText('a small picture').waitFor();
    }));

  test('name a version of a job, stop the job and purge it', async () => {
    await cluster.run(serviceJob('purged'));
    await cluster.visit(
      'jobs/purged@default/versions',
      async (page) => {
        await page.getByText('Tag', { exact: true }).click();
        await page.getByRole('region', { name: 'Versions' }).getByLabel('Name').fill('golden');
        await press(page, 'Save');
        await page.getByText('golden').waitFor();
        await confirm(page, 'Stop');
        expect(await confirm(page, 'Purge')).toContain('"purged" will be permanently deleted');
        await heading(page, 'Jobs').waitFor();
        await page.getByRole('link', { name: 'web', exact: true }).waitFor();
        expect(await page.getByRole('link', { name: 'purged' }).count()).toBe(0);
        await page.goBack();
        await page.getByText('job not found').waitFor();
        expect(await page.getByRole('button', { name: 'Start' }).count()).toBe(0);
      },
      { expected: /status of 404/ },
    );
  });
});
