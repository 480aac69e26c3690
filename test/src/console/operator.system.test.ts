import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { serviceJob } from './console-jobs.js';
import { ConsoleCluster, PHONE } from './console-page.js';
import { confirm, heading, press } from './page-actions.js';

const SECTIONS = [
  'Nodes',
  'Capacity',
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

describeWith(CHROMIUM, 'chromium is not installed')('operators with a browser', () => {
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
      await page.getByRole('navigation').getByRole('link', { name: 'Capacity' }).click();
      await page.getByRole('row', { name: /^alder \d+ MHz of \d+ MHz/ }).waitFor();
      await page.getByRole('link', { name: 'web.app[0]: running' }).waitFor();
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

  test('create a namespace, which no other one replaces, and delete it', () =>
    cluster.visit('namespaces', async (page) => {
      await page.getByLabel('Name', { exact: true }).fill('apps');
      await page.getByLabel('Description').fill('of the shop');
      await press(page, 'Create');
      await page.getByRole('row', { name: /apps of the shop all/ }).waitFor();
      await page.getByLabel('Name', { exact: true }).fill('apps');
      await press(page, 'Create');
      await page.getByText('There is already a namespace "apps".').waitFor();
      expect(await confirm(page.getByRole('row', { name: /apps/ }), 'Delete')).toContain('"apps" will be deleted.');
      await page.getByRole('row', { name: /apps/ }).waitFor({ state: 'detached' });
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

  test('drain a node, and cancel it', () =>
    cluster.visit(
      'clients',
      async (page) => {
        await page.getByRole('link', { name: 'alder' }).click();
        expect(await confirm(page, 'Drain')).toContain('All allocations will migrate to other nodes.');
        await press(page, 'Cancel the drain');
        await page.getByRole('button', { name: 'Mark ineligible' }).waitFor();
      },
      PHONE,
    ));
});
