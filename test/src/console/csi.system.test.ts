import { beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, skipUnless } from '@steppe/testing';
import type { Page } from 'playwright-core';
import { CsiFixture } from '../csi/fixture.js';
import { CHROMIUM } from '../interop/describe-with-program.js';
import { setUpConsole } from './console-agent.js';
import { PHONE } from './console-page.js';
import { confirm, heading, press, shrinkPages } from './page-actions.js';

const canRun = CHROMIUM !== undefined && process.getuid?.() === 0;

const card = (page: Page, name: string) => page.getByRole('region', { name, exact: true });
const follow = (page: Page, name: string) =>
  page.getByRole('main').getByRole('link', { name, exact: true }).first().click();

async function submitDialog(page: Page, name: string, value: string): Promise<void> {
  await press(page, name);
  const dialog = page.getByRole('dialog', { name });
  await dialog.getByRole('textbox').fill(value);
  await press(dialog, name);
}

skipUnless(
  describe,
  canRun,
  'needs chromium and root',
)('CSI in the console', () => {
  const { agent, visit } = setUpConsole({ flags: ['-acl-enabled'], jobs: [] });
  let csi: CsiFixture;
  let root = '';
  beforeAll(async () => {
    csi = await CsiFixture.create();
    root = (await agent.put<{ readonly SecretID: string }>('/v1/acl/bootstrap')).SecretID;
    agent.token = root;
    await agent.put('/v1/jobs', { Job: csi.pluginJob({ zone: 'north' }) });
    await csi.waitForPlugin(agent, 1);
  });

  const visitAs = (secret: string, path: string, use: (page: Page) => Promise<void>, options = {}) =>
    visit(
      path,
      async (page) => {
        await page.getByLabel('Secret ID').fill(secret);
        await press(page, 'Sign in');
        await use(page);
      },
      // A poll can read a volume that has just been removed.
      { expected: /status of 40[39]|status of 404 .*volume\/csi/, ...options },
    );
  const lastRequest = (name: string) => csi.storage.calls().findLast(({ method }) => method === name)?.request;

  test('create, expand and snapshot a volume, which keeps its secrets and mount flags', () =>
    visitAs(root, 'storage?tab=csi', async (page) => {
      await follow(page, 'New CSI volume');
      await page.getByLabel(/^ID/).fill('db');
      await page.getByLabel('Minimum capacity').fill('10MiB');
      await page.getByText('More settings').click();
      await page.getByLabel('Secrets').fill('password=sesame');
      await page.getByLabel('Mount flags').fill('noatime');
      await page.getByLabel('Topology').fill('zone=north');
      await press(page, 'Create');
      await card(page, 'Details').getByText('zone = north').waitFor();
      await submitDialog(page, 'Expand', '1MiB');
      await page.getByRole('alert').getByText('must be at least the current one').waitFor();
      await submitDialog(page, 'Expand', '20MiB');
      await page.getByText('The capacity is now 20 MiB.').waitFor();
      expect(JSON.stringify(lastRequest('ControllerExpandVolume'))).toContain('noatime');
      await submitDialog(page, 'Snapshot', 'first');
      await page.getByText('The snapshot "snap-first" is ready.').waitFor();
      expect(JSON.stringify(lastRequest('CreateSnapshot'))).toContain('sesame');
      await follow(page, 'dir');
      await card(page, 'Instances')
        .getByRole('row', { name: /alder node healthy.*zone = north/ })
        .waitFor();
      await press(page, 'List snapshots');
      await confirm(page, 'Delete the snapshot');
      await page.getByText('There are no snapshots.').waitFor();
      expect(csi.storage.snapshots.keys()).toEqual([]);
    }));

  test('see why an allocation waits, and follow the links between its job, node and volume', async () => {
    csi.storage.faults.set('ControllerPublishVolume', { code: 'INTERNAL', message: 'the array is <b>offline</b>' });
    await agent.put('/v1/jobs', { Job: csi.writerJob('db') });
    await visitAs(root, 'jobs/db@default', async (page) => {
      await page
        .getByText(/Waiting for CSI volume.*offline/)
        .first()
        .waitFor();
      await card(page, 'CSI storage').getByRole('link', { name: 'db' }).click();
      await card(page, 'Attachments').getByText('the array is <b>offline</b>').waitFor();
      for (const name of ['Deregister', 'Delete'])
        expect(await page.getByRole('button', { name }).isDisabled()).toBe(true);
      await card(page, 'Allocations').getByRole('link', { name: /^db\./ }).click();
      await page.getByText('Task "main" is waiting').waitFor();
      csi.storage.faults.delete('ControllerPublishVolume');
      await card(page, 'CSI storage').getByRole('link', { name: 'db' }).click();
      await card(page, 'Attachments').getByRole('link', { name: 'alder' }).click();
      await follow(page, 'CSI');
      await card(page, 'CSI volumes')
        .getByRole('row', { name: /db attached 1 writer/ })
        .waitFor();
      for (const [text, name, title] of [
        ['dir', 'CSI plugins', 'dir'],
        ['vol-db', 'Volumes', 'db'],
      ] as const) {
        await page.keyboard.press('Control+k');
        await page.getByRole('dialog').getByRole('combobox').fill(text);
        await page.getByRole('dialog').getByRole('group', { name }).getByRole('option').click();
        await heading(page, title).waitFor();
      }
    });
  });

  test('a reader gets no actions, and no plugins', async () => {
    await agent.put('/v1/acl/policy/reader', { Name: 'reader', Rules: 'namespace "default" { policy = "read" }' });
    const token = await agent.put<{ readonly SecretID: string }>('/v1/acl/token', {
      Type: 'client',
      Policies: ['reader'],
    });
    const use = async (page: Page): Promise<void> => {
      await page.getByText('Your token does not allow this.').waitFor();
      await follow(page, 'CSI volumes');
      const decided = page.waitForResponse((response) =>
        /"default","csi-write/.test(response.request().postData() ?? ''),
      );
      await follow(page, 'db');
      expect(await (await decided).json()).toMatchObject({ Allowed: false });
      await card(page, 'Attachments').waitFor();
      expect(await page.getByRole('button', { name: /Deregister|Delete|Expand|Snapshot/ }).count()).toBe(0);
    };
    await visitAs(token.SecretID, 'storage/plugins', use, PHONE);
  });

  test('deregister a volume, register it under another ID, and delete it', async () => {
    await agent.json('/v1/job/db', { method: 'DELETE' });
    await csi.createVolume(agent, 'taken');
    await visitAs(root, 'storage/volumes/csi/db@default', async (page) => {
      expect(await confirm(page, 'Deregister')).toContain('This deletes no data');
      await follow(page, 'New CSI volume');
      await page.getByLabel(/^ID/).fill('taken');
      await page.getByLabel('Contents').selectOption('existing');
      await page.getByLabel('External ID').fill('vol-db');
      await press(page, 'Register');
      await page.getByText('Another volume already has this ID.').waitFor();
      await page.getByLabel(/^ID/).fill('a@b 5%[0]');
      await press(page, 'Register');
      await heading(page, 'a@b 5%[0]').waitFor();
      expect(await confirm(page, 'Delete')).toContain('with all its data');
      await page.getByRole('row', { name: /taken ready/ }).waitFor();
      expect(csi.storage.volumes.keys()).toEqual(['vol-taken']);
    });
  });

  test('page the volumes, and search all pages', async () => {
    await csi.createVolume(agent, 'u', { Name: 'Uploads' });
    await csi.createVolume(agent, 'v', { Name: 'Videos' });
    await visitAs(root, 'storage', async (page) => {
      const shows = (id: string) =>
        eventually(async () => expect(await page.locator('td[data-name=Volume]').allInnerTexts()).toEqual([id]));
      await shrinkPages(page, /\/v1\/volumes\?/);
      await follow(page, 'CSI volumes');
      await shows('taken');
      await press(page, 'Next page');
      await shows('u');
      await page.getByRole('searchbox', { name: 'Name' }).fill('video');
      await shows('v');
    });
  });
});
