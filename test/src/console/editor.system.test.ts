import { expect, test } from '@jest/globals';
import { createTempDirectory, eventually, writeFiles } from '@steppe/testing';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { textIn } from './code-editor.js';
import { setUpConsole, submitJob } from './console-agent.js';
import { serviceJob } from './console-jobs.js';
import { PHONE } from './console-page.js';
import { heading, press } from './page-actions.js';

const draftIn = (page: Page): Promise<string> => page.evaluate<string>('sessionStorage.getItem("steppe.job-file")');

/** A service on a port where nothing listens. */
const UNANSWERED_CHECK = `
    network {
      port "http" {}
    }
    service {
      name     = "deaf"
      port     = "http"
      provider = "nomad"
      check {
        type     = "tcp"
        interval = "1s"
        timeout  = "1m"
      }
    }`;

describeWith(CHROMIUM, 'chromium is not installed')('the job editor', () => {
  const { agent, visit } = setUpConsole();

  test('run the example, with the keyboard, and find its service healthy', () =>
    visit('jobs/run', async (page) => {
      const file = page.getByLabel('Job file');
      await file.getByText('"hello"').first().waitFor();
      await page.getByLabel('Namespace').focus();
      await page.keyboard.press('Tab');
      expect(await page.locator('.cm-content:focus').count()).toBe(1);
      await page.keyboard.press('Tab');
      expect(await page.locator(':focus').innerText()).toBe('Plan');
      await file.getByText('# An example').click();
      await page.keyboard.press('Tab');
      expect(await textIn(file)).toMatch(/^ {2}# An example/);
      for (const key of ['ControlOrMeta+z', 'Escape', 'Tab']) await page.keyboard.press(key);
      expect(await page.locator(':focus').innerText()).toBe('Plan');
      // The example is not a draft.
      expect(await draftIn(page)).toBe('');
      await file.press('ControlOrMeta+Enter');
      await page.getByText('Creates the job "hello" in the namespace default').waitFor();
      expect(await page.getByText('Warnings').count()).toBe(0);
      expect(await page.getByRole('main').locator('.primary').allInnerTexts()).toEqual(['Submit']);
      await press(page, 'Submit');
      await heading(page, 'hello').waitFor();
      await page.getByRole('navigation').getByRole('link', { name: 'Services' }).click();
      await page.getByRole('row', { name: /^hello healthy 1 hello/ }).waitFor();
    }));

  test('open a file, correct the lines with mistakes, and submit it', () =>
    visit(
      'jobs/run',
      async (page) => {
        const source = `variable "memory" { type = number }\n${serviceJob('planned', { memory: 'var.memory' })}`;
        const windows = `\uFEFF${source.replace('count = 1', 'count = =').replaceAll('\n', '\r\n')}`;
        const buffer = Buffer.from(windows, 'utf16le');
        await page.getByLabel('Open a file').setInputFiles({ name: 'planned.hcl', mimeType: 'text/plain', buffer });
        await press(page, 'Go to line 5');
        await eventually(async () =>
          expect(await page.locator('.cm-line.wrong-line').innerText()).toContain('count = ='),
        );
        await page.keyboard.press('Delete');
        await page.keyboard.type('1');
        await page.getByText('Unset variable "memory"').waitFor();
        await page.getByLabel('Variable values').fill('memory = much');
        await page.getByRole('region', { name: 'Variables' }).getByRole('alert').waitFor();
        await page.getByLabel('Variable values').fill('memory = 1');
        await press(page, 'Plan');
        await page.getByLabel('Errors').getByText('Minimum MemoryMB value is 10').waitFor();
        await eventually(async () =>
          expect(await page.locator('.cm-line.wrong-line').innerText()).toContain('task "program"'),
        );
        await page.getByLabel('Variable values').fill('memory = 33');
        await press(page, 'Plan');
        await page.getByText('Allocations: 1 to create.').waitFor();
        await press(page, 'Submit');
        await heading(page, 'planned').waitFor();
        expect(await agent.json('/v1/job/planned/submission?version=0')).toMatchObject({ Source: source });
        await page.goto(`${agent.url}/ui/jobs/run?job=planned`);
        await eventually(async () => expect(await page.getByLabel('Variable values').inputValue()).toBe('memory = 33'));
      },
      { expected: /status of (400|500) .*(parse|plan)/ },
    ));

  test('edit a job, which stays written when they look elsewhere', async () => {
    await submitJob(agent, serviceJob('resized'));
    await visit(
      'jobs/run?job=resized',
      async (page) => {
        const file = page.getByLabel('Job file');
        await file.waitFor();
        const source = await draftIn(page);
        const buffer = Buffer.from(source.replace('"Count": 1,', '"Count": 2,'));
        await page.getByLabel('Open a file').setInputFiles({ name: 'job.json', mimeType: 'text/plain', buffer });
        await eventually(async () => expect(await draftIn(page)).toContain('"Count": 2,'));
        await page.getByRole('navigation').getByRole('link', { name: 'Volumes' }).click();
        await heading(page, 'Volumes').waitFor();
        await page.goBack();
        await press(page, 'Plan');
        await page.getByText('Allocations: 1 to create').waitFor();
        await submitJob(agent, serviceJob('resized', { count: 3 }));
        await press(page, 'Submit');
        await page.getByText('The job has been modified since this plan.').waitFor();
        await press(page, 'Plan');
        await page.getByText('Updates the job "resized"').waitFor();
        await page.goto(`${agent.url}/ui/jobs/run?job=web`);
        await press(page, 'Restore your draft');
        await file.getByText('"resized"').first().waitFor();
      },
      // The job came through the API, which keeps no source, and its change is refused once.
      { expected: /status of (404|500)/ },
    );
  });

  test('edit a job with local files as JSON, which names their uploads', async () => {
    const source = serviceJob('carried').replace('config {', 'artifact { source = "./a.txt" }\nconfig {');
    const directory = writeFiles(createTempDirectory(), { 'job.hcl': source, 'a.txt': 'a' });
    expect(await agent.command('job run', '-detach', `${directory}/job.hcl`)).toMatchObject({ code: 0 });
    await visit('jobs/carried@default', async (page) => {
      await page.getByRole('link', { name: 'Edit', exact: true }).click();
      await eventually(async () => expect(await textIn(page.getByLabel('Job file'))).toContain('"Job": {'));
    });
  });

  test('edit the current version of a job in its namespace, which its file does not name', async () => {
    await agent.put('/v1/namespace', { Name: 'shops' });
    const options = { keepsSource: true, namespace: 'shops' };
    await submitJob(agent, serviceJob('placed'), options);
    await submitJob(agent, serviceJob('placed', { greeting: 'second' }), options);
    await visit('jobs/placed@shops', async (page) => {
      await page.getByRole('link', { name: 'Edit', exact: true }).click();
      await page.waitForURL('**/jobs/run');
      const file = page.getByLabel('Job file');
      await eventually(async () => expect(await textIn(file)).toContain('echo second'));
      await file.fill((await textIn(file)).replace('count = 1', 'count = 2'));
      await press(page, 'Plan');
      await page.getByText('Updates the job "placed" in the namespace shops').waitFor();
      await press(page, 'Submit');
      await page.waitForURL('**/jobs/placed@shops');
      expect(await agent.json('/v1/job/placed?namespace=shops')).toMatchObject({
        TaskGroups: [{ Count: 2 }],
      });
    });
  });

  test('see why the scheduler left something waiting', () =>
    visit('evaluations', async (page) => {
      await page.getByLabel('Status').selectOption('blocked');
      await page
        .getByRole('row', { name: /too-big default blocked queued-allocs .*Not enough memory/ })
        .getByRole('link')
        .first()
        .click();
      await page
        .getByRole('listitem')
        .getByText(/^Not enough memory .*9000000 MB asked/)
        .waitFor();
      await page.getByRole('row', { name: /complete job-register/ }).waitFor();
    }));

  test('see that a service fails its checks, and why', async () => {
    await submitJob(agent, serviceJob('deaf').replace('count = 1', UNANSWERED_CHECK));
    await visit(
      'services',
      async (page) => {
        await page
          .getByRole('row', { name: /deaf.*failing/ })
          .getByRole('link')
          .first()
          .click();
        await heading(page, 'deaf').waitFor();
        await page.getByText('1 of 1 instance unhealthy').waitFor();
        await page
          .getByText(/refused/i)
          .first()
          .waitFor();
      },
      PHONE,
    );
  });
});
