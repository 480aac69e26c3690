import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster, PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

describeWith(CHROMIUM, 'chromium is not installed')('the job editor', () => {
  let cluster: ConsoleCluster;
  beforeAll(async () => {
    cluster = await ConsoleCluster.start();
  });
  afterAll(() => cluster.stop());

  test('plan a job, correct the line with the mistake, and submit it', () =>
    cluster.visit(
      'jobs/run',
      async (page) => {
        const source = `variable "memory" { type = number }\n${serviceJob('planned', { memory: 'var.memory' })}`;
        const buffer = Buffer.from(source.replace('count = 1', 'count = ='));
        await page.getByLabel('Open a file').setInputFiles({ name: 'planned.hcl', mimeType: 'text/plain', buffer });
        await press(page, 'Plan');
        await press(page, 'Go to line 5');
        await page.keyboard.type('count = 1');
        await press(page, 'Plan');
        await page.getByText('Unset variable "memory"').waitFor();
        await page.getByLabel('Variable values').fill('memory = much');
        await press(page, 'Plan');
        await page.getByText('In the variable values').waitFor();
        await page.getByLabel('Variable values').fill('memory = 33');
        await press(page, 'Plan');
        await page.getByText('Group "app" (1 create)').waitFor();
        await press(page, 'Submit');
        await heading(page, 'planned').waitFor();
        await page.getByText('1 of 1 running').waitFor();
        await page.evaluate('sessionStorage.clear()');
        await page.getByRole('link', { name: 'Edit', exact: true }).click();
        await page.waitForURL('**/jobs/run');
        expect(await page.getByLabel('Variable values').inputValue()).toBe('memory = 33');
      },
      { expected: /status of 400/ },
    ));

  test('edit a job, which stays written when they look elsewhere', async () => {
    await cluster.run(serviceJob('resized'));
    await cluster.visit(
      'jobs/resized@default',
      async (page) => {
        await page.getByRole('link', { name: 'Edit', exact: true }).click();
        const file = page.getByLabel('Job file');
        await page.waitForURL('**/jobs/run');
        await file.fill((await file.inputValue()).replace('"Count": 1,', '"Count": 2,'));
        await page.getByRole('navigation').getByRole('link', { name: 'Nodes' }).click();
        await heading(page, 'Nodes').waitFor();
        await page.goBack();
        await press(page, 'Plan');
        await page.getByText('Count: "1" → "2"').waitFor();
        await cluster.run(serviceJob('resized', { count: 3 }));
        await press(page, 'Submit');
        await page.getByText('The job has been modified since this plan.').waitFor();
        await press(page, 'Plan');
        await page.getByText('Count: "3" → "2"').waitFor();
        await page.goto(`${cluster.agent.url}/ui/jobs/run?job=web`);
        await press(page, 'Restore your draft');
        expect(await file.inputValue()).toContain('"ID": "resized"');
      },
      // The job came through the API, which keeps no source, and its change is refused once.
      { expected: /status of (404|500)/ },
    );
  });

  test('edit the current version of a job in its namespace, which its file does not name', async () => {
    await cluster.request('PUT', '/v1/namespace', { Name: 'shops' });
    const options = { keepsSource: true, namespace: 'shops' };
    await cluster.run(serviceJob('placed'), options);
    await cluster.run(serviceJob('placed', { greeting: 'second' }), options);
    await cluster.visit('jobs/placed@shops', async (page) => {
      await page.getByRole('link', { name: 'Edit', exact: true }).click();
      await page.waitForURL('**/jobs/run');
      const file = page.getByLabel('Job file');
      expect(await file.inputValue()).toContain('echo second');
      await file.fill((await file.inputValue()).replace('count = 1', 'count = 2'));
      await press(page, 'Plan');
      await page.getByText('For the job "placed" in the namespace shops').waitFor();
      await press(page, 'Submit');
      await page.waitForURL('**/jobs/placed@shops');
      await page.getByText('2 of 2 running').waitFor();
    });
  });

  test('see why the scheduler left something waiting, and what nodes have left', () =>
    cluster.visit('evaluations', async (page) => {
      await page.getByLabel('Status').selectOption('blocked');
      await page
        .getByRole('row', { name: /too-big Queued allocations blocked/ })
        .getByRole('link')
        .first()
        .click();
      await page.getByText('1 node does not have enough memory.').waitFor();
      await page.getByRole('row', { name: /Job registered complete/ }).waitFor();
      await page.getByRole('navigation').getByRole('link', { name: 'Topology' }).click();
      await page.getByRole('row', { name: /^alder \d+ MHz of \d+ MHz/ }).waitFor();
      await page.getByRole('link', { name: 'web.app[0]: running' }).waitFor();
    }));
});
