import { expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole, submitJob, waitForAllocation } from './console-agent.js';
import { serviceJob } from './console-jobs.js';
import { PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

/** A job with one task, which runs a script. */
const scriptJob = (name: string, script: string, { job = '', group = '', task = '' } = {}): string => `
job "${name}" {
  ${job}
  group "app" {
    ${group}
    task "program" {
      driver       = "raw_exec"
      kill_timeout = "1s"
      config {
        command = "/bin/sh"
        args    = ["-c", "${script}"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
      ${task}
    }
  }
}`;

const NO_RETRIES =
  'restart { \n attempts = 0 \n mode = "fail" \n } \n reschedule { \n attempts = 0 \n unlimited = false \n }';

/** A release with a template of twenty lines. Its first unhealthy canary reverts it. */
function release(script: string, workers: number, minHealthyTime: string): string {
  const lines = Array.from({ length: 20 }, (_, at) => (at === 15 ? `workers = ${workers}` : `setting${at} = on`));
  const update = `canary = 1 \n auto_revert = true \n min_healthy_time = "${minHealthyTime}" \n progress_deadline = "0s"`;
  return scriptJob('released', script, {
    group: `update { \n ${update} \n } \n ${NO_RETRIES}`,
    task: `template { \n destination = "local/app.conf" \n data = ${JSON.stringify(lines.join('\n'))} \n }`,
  });
}

const openTab = (page: Page, name: string): Promise<void> =>
  page.getByRole('group', { name: 'Tabs' }).getByRole('link', { name }).click();

const hasStatus = (page: Page, status: string): Promise<void> =>
  page.locator('.page-title').getByText(status, { exact: true }).waitFor();

describeWith(CHROMIUM, 'chromium is not installed')('the page of a job', () => {
  const { agent, visit } = setUpConsole();

  test('see each page from its top, and come back to where they were', () =>
    visit(
      'jobs/web@default',
      async (page) => {
        await page.getByText('2 of 2 running').waitFor();
        await page
          .getByRole('region', { name: 'Current allocations' })
          .getByRole('link', { name: 'alder' })
          .last()
          .click();
        await heading(page, 'alder').waitFor();
        await eventually(async () => expect(await page.evaluate('scrollY')).toBe(0));
        await page.goBack();
        await eventually(async () => expect(await page.evaluate('scrollY')).toBeGreaterThan(100));
      },
      { viewport: { width: 1_280, height: 250 } },
    ));

  test('scale, restart, stop and start a job', async () => {
    const source = serviceJob('scaled');
    await submitJob(agent, source, { keepsSource: true });
    await visit(
      'jobs/scaled@default',
      async (page) => {
        // An update that still runs would refuse another one.
        await hasStatus(page, 'healthy');
        await eventually(async () => expect(await page.locator('.callout').count()).toBe(0));
        await page.getByLabel('Count').fill('2');
        await press(page, 'Scale');
        await page.getByText('2 of 2 running').waitFor();
        await eventually(async () =>
          expect(await agent.json('/v1/job/scaled/deployment')).toMatchObject({ JobVersion: 1, Status: 'successful' }),
        );
        expect(await confirm(page, 'Restart')).toContain(
          'The running tasks of "app" will restart, one allocation at a time.',
        );
        await page.getByText('Restarted 2 allocations.').waitFor();
        expect(await confirm(page, 'Stop')).toContain('All allocations of "scaled" will stop.');
        await page.getByText('0 of 2 running').waitFor();
        await press(page, 'Start');
        await page.getByText('2 of 2 running').waitFor();
        const { Version } = await agent.json<{ readonly Version: number }>('/v1/job/scaled');
        const path = `/v1/job/scaled/submission?version=${Version}`;
        expect(await agent.json(path)).toMatchObject({ Source: source });
        await openTab(page, 'Definition');
        await page.getByText('job "scaled" {').waitFor();
      },
      PHONE,
    );
  });

  test('promote a canary, and go back to an earlier version', async () => {
    await submitJob(agent, serviceJob('updated'));
    await waitForAllocation(agent, 'updated');
    await submitJob(agent, serviceJob('updated', { greeting: 'welcome', canaries: 1 }));
    await visit('jobs/updated@default', async (page) => {
      await page.getByText('1 of 1 canary healthy').waitFor();
      await press(page, 'Pause');
      await page.getByText('The deployment of version 1 is paused').waitFor();
      await press(page, 'Resume');
      await page.getByText('The canaries of version 1 are healthy and wait for promotion').waitFor();
      await press(page, 'Promote');
      await openTab(page, 'Deployments');
      await page.getByRole('row', { name: /^1 \w+ successful/ }).waitFor();
      await openTab(page, 'Versions');
      expect(await confirm(page, 'Revert')).toBe('The job will revert to version 0, which creates a new version.');
      await page.getByRole('heading', { name: 'Version 2' }).waitFor();
      await page.getByLabel('Compare each with').selectOption('version 0');
      await page.getByText('No differences.').waitFor();
    });
  });

  test('dispatch a job with a payload, and see its result', () =>
    visit('jobs/resize@default', async (page) => {
      await press(page, 'Dispatch');
      const dialog = page.getByRole('dialog', { name: 'Dispatch' });
      await dialog.getByLabel('Payload').fill('a small picture');
      expect(await dialog.getByRole('button', { name: 'Dispatch' }).isDisabled()).toBe(true);
      await dialog.getByLabel('size').fill('9');
      await press(dialog, 'Dispatch');
      await page
        .getByRole('row', { name: /^resize\/dispatch.* complete .*\ds$/ })
        .getByRole('link')
        .click();
      await page.getByRole('list', { name: 'Breadcrumbs' }).getByRole('link', { name: 'resize' }).waitFor();
      // The slash in its name is no directory.
      await page.reload();
      const square = page.getByRole('link', { name: /work\[0\]: complete/ });
      const id = (await square.getAttribute('href'))?.split('/').at(-1);
      const log = await fetch(`${agent.url}/v1/client/fs/cat/${id}?path=program/local/image`);
      expect(await log.text()).toBe('a small picture');
    }));

  test('leads with a reverted release, and shows the lines that it changed', async () => {
    await submitJob(agent, release('exec sleep 1000', 2, '0s'));
    await eventually(async () => expect(await agent.json('/v1/job/released')).toMatchObject({ Stable: true }));
    await submitJob(agent, release('echo no such table >&2; exit 2', 8, '4m'));
    await visit('jobs/released@default/versions', async (page) => {
      await page.getByText('Version 1 failed and was reverted to version 0').waitFor();
      await page.locator('.job-state').getByText('no such table').first().waitFor();
      await hasStatus(page, 'degraded');
      await eventually(async () =>
        expect(await page.getByText('Task "program" of group "app": Exit Code: 2').count()).toBe(1),
      );
      const version = page.getByRole('listitem').filter({ has: page.getByRole('heading', { name: 'Version 1' }) });
      await version.getByText('deployment failed').waitFor();
      await version.getByText('added workers = 8').waitFor();
      expect(await version.getByText('setting0 = on').count()).toBe(0);
      await press(version, 'Show 12 unchanged lines');
      await version.getByText('setting0 = on').waitFor();
    });
  });

  test('leads with a crash loop, and with placement failures', async () => {
    const restart = 'restart { \n attempts = 100 \n interval = "1h" \n delay = "1s" \n }';
    await submitJob(agent, scriptJob('looping', 'echo refused >&2; exit 1', { group: restart }));
    await visit(
      'jobs/too-big@default',
      async (page) => {
        await hasStatus(page, 'blocked');
        await page
          .locator('.callout', { hasText: 'Placement failures' })
          .getByText(/enough memory/)
          .first()
          .waitFor();
        await page.goto(`${agent.url}/ui/jobs/looping@default`);
        await page.locator('.callout').getByText('Keeps restarting: Exit Code: 1').waitFor();
        await hasStatus(page, 'failing');
        await page.getByRole('link', { name: 'looping.app[0]: restarting' }).waitFor();
        await page.getByText('0 of 1 running').waitFor();
        await confirm(page, 'Stop');
        await hasStatus(page, 'stopped');
      },
      PHONE,
    );
  });

  test('shows the next launch of a periodic job, and why the last one failed', async () => {
    const job = 'type = "batch" \n periodic { \n crons = ["0 30 4 1 1 * 2099"] \n time_zone = "Asia/Tokyo" \n }';
    await submitJob(agent, scriptJob('yearly', 'exit 3', { job, group: NO_RETRIES }));
    await visit('jobs/yearly@default', async (page) => {
      await page.getByRole('region', { name: 'Schedule' }).getByText('2099-01-01 04:30:00').waitFor();
      await press(page, 'Force launch');
      await page.getByRole('row', { name: /^yearly\/periodic.* failing .*Exit Code: 3/ }).waitFor();
      await page.getByText(/^Last run: .*Exit Code: 3/).waitFor();
    });
  });

  test('name a version of a job, stop the job and purge it', async () => {
    await submitJob(agent, serviceJob('purged'));
    await visit(
      'jobs/purged@default/versions',
      async (page) => {
        await press(page, 'Tag');
        await page.getByRole('region', { name: 'Versions' }).getByLabel('Name').fill('golden');
        await press(page, 'Save');
        await page.getByText('golden').waitFor();
        await confirm(page, 'Stop');
        expect(await confirm(page, 'Purge')).toContain('"purged" will be permanently deleted');
        await heading(page, 'Jobs').waitFor();
        await page.getByRole('link', { name: 'web', exact: true }).waitFor();
        await eventually(async () => expect(await page.getByRole('link', { name: 'purged' }).count()).toBe(0));
        await page.goBack();
        await page.getByText('This job does not exist.').waitFor();
        expect(await page.getByRole('button', { name: 'Start' }).count()).toBe(0);
      },
      { expected: /status of 404/ },
    );
  });
});
