import { expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole, submitJob } from './console-agent.js';
import { serviceJob } from './console-jobs.js';
import { textIn } from './code-editor.js';
import { PHONE } from './console-page.js';
import { answer, confirm, heading, press } from './page-actions.js';

interface Variable {
  readonly Items: Readonly<Record<string, string>>;
}

describeWith(CHROMIUM, 'chromium is not installed')('what operators store', () => {
  const directory = createTempDirectory();
  const { agent, visit } = setUpConsole({
    config: `client { host_volume "uploads" { path = ${JSON.stringify(directory)} } }`,
    jobs: [],
  });

  const write = (path: string, Items: Readonly<Record<string, string>>) => agent.put(`/v1/var/${path}`, { Items });
  const itemsOf = async (path: string) => (await agent.json<Variable>(`/v1/var/${path}`)).Items;

  test('find a variable, see and copy its values', async () => {
    await write('nomad/jobs/web/app', { password: 'open <b>sesame</b>', certificate: 'first\nsecond' });
    await write('nomad/jobs/mail', { user: 'ann' });
    await visit(
      'variables',
      async (page) => {
        for (const name of ['nomad/', 'jobs/', 'web/']) await page.getByRole('link', { name, exact: true }).click();
        await page.getByLabel('Breadcrumbs').getByRole('link', { name: 'Variables' }).click();
        await page.getByLabel('Path contains').fill('JOBS/WEB');
        await page.getByRole('link', { name: 'nomad/jobs/web/app' }).click();
        await page.getByText('The tasks of the group "app" in the job web can read this variable.').waitFor();
        const password = page.getByText('open <b>sesame</b>');
        await press(page, 'Copy password');
        await page.getByText('Copied').waitFor();
        expect(await page.evaluate('navigator.clipboard.readText()')).toBe('open <b>sesame</b>');
        expect(await password.count()).toBe(0);
        await press(page, 'Show password');
        await password.waitFor();
        await press(page, 'Show as JSON');
        await page.getByText(String.raw`"certificate": "first\nsecond"`).waitFor();
      },
      { permissions: ['clipboard-read', 'clipboard-write'] },
    );
  });

  test('create, change and delete a variable', () =>
    visit(
      'variables/new',
      async (page) => {
        const path = page.getByLabel('Path', { exact: true });
        await path.fill('shop/my db');
        await page.getByText('This one contains a space.').waitFor();
        await path.fill('shop/db');
        await press(page, 'Create');
        await page.getByText('A variable needs at least one item.').waitFor();
        await page.getByLabel('Key').fill('user');
        await page.getByLabel('Value', { exact: true }).fill('ann');
        await press(page, 'Create');
        await heading(page, 'shop/db').waitFor();
        await page.getByRole('link', { name: 'Edit' }).click();
        await press(page, 'Add an item');
        await page.keyboard.type('key');
        await page.keyboard.press('Tab');
        await page.keyboard.type('first\nsecond');
        await press(page, 'Remove user');
        await press(page, 'Edit as JSON');
        const json = page.getByLabel('Items as a JSON object of strings');
        await json.fill((await textIn(json)).replace('second', 'last'));
        await press(page, 'Save');
        await page.getByRole('button', { name: 'Show key' }).waitFor();
        expect(await itemsOf('shop/db')).toEqual({ key: 'first\nlast' });
        expect(await confirm(page, 'Delete')).toContain(
          'The variable "shop/db" and its item will be permanently deleted.',
        );
        await heading(page, 'Variables in shop/').waitFor();
        await page.getByText('There are no variables here that your token can access.').waitFor();
      },
      // The page may still wait for changes of the variable when it goes.
      { ...PHONE, expected: /status of 404/ },
    ));

  test('choose what to do when somebody else has changed the variable', async () => {
    await write('shared', { user: 'ann', password: 'old' });
    await visit('variables/var/shared@default/edit', async (page) => {
      await page.getByLabel('Value', { exact: true }).first().fill('mine');
      await write('shared', { user: 'eve', password: 'old' });
      await page.getByText('Someone else has changed this variable').waitFor();
      expect(await page.getByRole('button', { name: 'Save' }).isDisabled()).toBe(true);
      await answer(page, 'no', () => page.getByRole('navigation').getByRole('link', { name: 'Jobs' }).click());
      await press(page, 'Apply your changes to theirs');
      await press(page, 'Save');
      await page.getByRole('button', { name: 'Show user' }).waitFor();
      expect(await itemsOf('shared')).toEqual({ user: 'eve', password: 'mine' });
    });
  });

  test('keep a job file as a template, and start from it', () =>
    visit('jobs/run', async (page) => {
      const file = page.getByLabel('Job file');
      const source = serviceJob('kept');
      await file.fill(source);
      await press(page, 'Save as template');
      await page.getByLabel('Template name').fill('service');
      await page.getByLabel('Description').fill('Runs for ever');
      await press(page, 'Save the template');
      await page.getByText('Saved the template "service".').waitFor();
      expect(await itemsOf('nomad/job-templates/service')).toEqual({ template: source, description: 'Runs for ever' });
      await file.fill('job "other" {}');
      await press(page, 'Start from a template');
      await page.getByRole('cell', { name: 'Runs for ever' }).waitFor();
      expect(await confirm(page, 'Use')).toBe('The template will replace your draft.');
      await file.getByText('"kept"').waitFor();
      expect(await textIn(file)).toBe(source);
    }));

  test('create a volume, see who uses it, and delete it', () =>
    visit(
      'storage',
      async (page) => {
        await page.getByText(directory).waitFor();
        await page.getByRole('link', { name: 'New volume' }).click();
        await page.getByLabel('Name (the').fill('data');
        await page.getByLabel('single-node-multi-writer').check();
        await page.getByText('More settings').click();
        await page.getByLabel('Permissions').fill('0750');
        await press(page, 'Create');
        await heading(page, 'data').waitFor();
        await page.getByText('No allocation uses this volume.').waitFor();
        const request = 'volume "data" {\n type = "host"\n source = "data"\n sticky = true\n }';
        await submitJob(agent, serviceJob('db').replace('count = 1', `count = 1\n${request}`));
        await page.getByRole('link', { name: 'db.app[0]' }).waitFor();
        await page.getByRole('heading', { name: 'Claims' }).waitFor();
        expect(await page.getByRole('button', { name: 'Delete', exact: true }).isDisabled()).toBe(true);
        await agent.json('/v1/job/db?purge=true', { method: 'DELETE' });
        await page.getByText('No allocation uses this volume.').waitFor();
        expect(await confirm(page, 'Delete')).toBe('The volume "data" will be deleted with all its files.');
        await page.getByText('There are no volumes that your token can access.').waitFor();
      },
      PHONE,
    ));
});
