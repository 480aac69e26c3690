import { beforeAll, expect, test } from '@jest/globals';
import type { Job } from '@steppe/api';
import { createTempDirectory, eventually, writeFiles } from '@steppe/testing';
import type { Locator, Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { finished, runProgram, steppePath, type CommandResult } from '../kit/programs.js';
import { setUpConsole } from './console-agent.js';
import { PHONE } from './console-page.js';
import { confirm, heading } from './page-actions.js';

/** The console asks for what the user may see, and browsers report each refusal. */
const expected = /status of 403/;

const FILES = {
  'package.json': JSON.stringify({
    name: 'shop',
    steppe: {
      domain: 'shop.example.com',
      release: 'echo migrated',
      processes: { worker: 'node worker.js' },
      cron: { report: { at: '0 3 29 2 *', run: 'echo no database >&2; exit 3' } },
    },
  }),
  'server.js': `require('http').createServer((_, response) => response.end()).listen(process.env.PORT, () => console.log('listening'));`,
  'worker.js': `console.log('working'); setInterval(() => {}, 1000);`,
};

const row = (page: Page, hasText: RegExp): Locator => page.getByRole('row').filter({ hasText });
const open = (page: Page, name: string): Promise<void> => page.getByRole('link', { name, exact: true }).first().click();

describeWith(CHROMIUM, 'chromium is not installed')('an app in the console', () => {
  const { agent, visit } = setUpConsole({ flags: ['-acl-enabled'], jobs: [] });
  const project = writeFiles(createTempDirectory(), FILES);
  const steppe = (token: string, ...args: readonly string[]): Promise<CommandResult> =>
    finished(
      runProgram(steppePath, args, { cwd: project, environment: { STEPPE_ADDR: agent.url, STEPPE_TOKEN: token } }),
    );
  const secretOf = async (path: string, body?: object): Promise<string> =>
    (await agent.put<{ readonly SecretID: string }>(path, body)).SecretID;
  let ci = '';
  const deploy = (): Promise<CommandResult> => steppe(ci, 'deploy', '-isolation=process', '-healthy-deadline=4m');

  beforeAll(async () => {
    const root = await secretOf('/v1/acl/bootstrap');
    agent.token = root;
    await agent.waitForNodes(1);
    const { text } = await steppe(root, 'connection', 'export', '-app=shop', '-shared-namespace');
    ci = /"token": "(.+)"/.exec(text)?.[1] ?? text;
    expect(await deploy()).toEqual({ code: 0, text: expect.any(String) });
  });

  const visitAs = (secret: string, path: string, use: (page: Page) => Promise<void>, options = {}): Promise<void> =>
    visit(
      path,
      async (page) => {
        await page.getByLabel('Secret ID').fill(secret);
        await page.getByRole('button', { name: 'Sign in' }).click();
        await use(page);
      },
      { expected, ...options },
    );

  test('names a missing ingress, and then its failed cron task, in both lists and on its page', () =>
    visitAs(ci, 'apps', async (page) => {
      await row(page, /shop.*degraded.*No ingress serves.*shop\.example\.com.*v0/).waitFor();
      await agent.put('/v1/job/shop%2Fcron-report/periodic/force');
      await row(page, /^shop.*degraded.*Cron task "report".*Exit Code: 3/).waitFor();
      await open(page, 'Jobs');
      await heading(page, 'Jobs').waitFor();
      await row(page, /degraded.*Cron task "report"/)
        .getByRole('link', { name: 'App shop' })
        .click();
      await page.getByText('no database').waitFor();
      await row(page, /^worker1 of 1/).waitFor();
      await open(page, 'Cron tasks');
      await row(page, /periodic-.*failing.*Exit Code: 3/).waitFor();
    }));

  test('names the process and the release in the logs of all its jobs, also on a phone', () =>
    visitAs(
      ci,
      'apps/shop@default?tab=logs',
      async (page) => {
        const line = (hasText: RegExp): Locator => page.locator('.line-source').locator('..').filter({ hasText });
        for (const text of [
          /web v0.*listening/,
          /worker v0.*working/,
          /release v0.*migrated/,
          /cron-report v0.*no database/,
        ])
          await line(text).waitFor();
        await page.getByRole('combobox', { name: 'Process' }).selectOption('worker');
        await line(/listening/).waitFor({ state: 'detached' });
      },
      PHONE,
    ));

  test('shows a failed release as it happens', () =>
    visitAs(ci, 'apps/shop@default?tab=releases', async (page) => {
      await row(page, /^v0.*serving/).waitFor();
      writeFiles(project, { 'server.js': `throw new Error('broken')` });
      expect((await deploy()).code).toBe(1);
      await row(page, /^v1.*failed/).waitFor();
      await row(page, /^v2.*automatic revert to v0/).waitFor();
      await page.getByText(/1 (failed and )?was reverted/).waitFor();
      await page.getByText(/Error: broken/).waitFor();
      await open(page, 'Processes');
      await page
        .getByRole('table', { name: 'Recent crashes' })
        .getByText(/Exit Code: 1/)
        .first()
        .waitFor();
    }));

  const currentJob = (): Promise<Job> => agent.json('/v1/job/shop');
  async function revert(place: Locator, choice?: RegExp): Promise<void> {
    await place.getByRole('button', { name: 'Revert' }).click();
    if (choice !== undefined) await place.getByLabel(choice).check();
    await place.getByRole('dialog').getByRole('button', { name: 'Revert' }).click();
  }

  test('keeps the stored values in a revert, unless their undoing is chosen', async () => {
    writeFiles(project, FILES);
    expect((await steppe(ci, 'app', 'env', 'set', '-detach', 'KEY=new')).code).toBe(0);
    await visitAs(ci, 'jobs/shop@default/versions', async (page) => {
      const first = page.getByRole('listitem').filter({ has: page.getByRole('heading', { name: 'Version 0' }) });
      await revert(first);
      await page.getByText('The app already has the code of version 0, and its values stay as they are.').waitFor();
      expect(JSON.stringify(await currentJob())).toContain('KEY');
      await page.getByRole('heading', { name: `Version ${(await currentJob()).Version}` }).waitFor();
      await revert(first, /undo the changes to the stored KEY/);
      await page.getByText(/Reverting from version \d+ to version 0\./).waitFor();
      expect(JSON.stringify(await currentJob())).not.toContain('KEY');
    });
  });

  test('lists a release of code and values, and reverts it with its cron task', async () => {
    const cron = async (): Promise<string> => JSON.stringify(await agent.json('/v1/job/shop%2Fcron-report'));
    const manifest = FILES['package.json'].replace('no database', 'other report');
    writeFiles(project, { 'package.json': manifest, 'values.env': 'KEY=newer' });
    expect((await steppe(ci, 'deploy', '-env-file=values.env')).code).toBe(0);
    expect(await cron()).toContain('other report');
    await visitAs(ci, 'apps/shop@default?tab=releases', async (page) => {
      await row(page, /serving.*code and values/).waitFor();
      await revert(row(page, /^v0/), /undo the changes to the stored KEY/);
      await row(page, /serving.*revert to v0/).waitFor();
    });
    await eventually(async () => expect(await cron()).toContain('no database'));
  });

  test('has a route that refuses an outdated or unconfirmed revert, and one beyond the rights of its token', async () => {
    expect((await steppe(ci, 'app', 'env', 'set', '-detach', 'KEY=newest')).code).toBe(0);
    const Rules = 'namespace "default" { capabilities = ["read-job", "submit-job"] }';
    await agent.put('/v1/acl/policy/no-values', { Name: 'no-values', Rules });
    const weak = await secretOf('/v1/acl/token', { Type: 'client', Policies: ['no-values'] });
    const { Version } = await currentJob();
    for (const [token, choice, status, text] of [
      [ci, {}, 400, 'would undo the changes to KEY'],
      [ci, { KeepValues: true, JobModifyIndex: 1 }, 409, 'the app has just changed'],
      [weak, { KeepValues: true }, 400, 'Permission denied'],
    ] as const) {
      const body = JSON.stringify({ Version: 0, ...choice });
      const reply = await fetch(`${agent.url}/v1/steppe/app/shop/revert`, {
        method: 'PUT',
        headers: { 'X-Nomad-Token': token },
        body,
      });
      expect([reply.status, await reply.text()]).toEqual([status, expect.stringContaining(text)]);
    }
    expect((await currentJob()).Version).toBe(Version);
  });

  /** Registers an edit of the job, and then undoes it. @returns the version of the edit */
  async function addVersion(edit: (text: string) => string): Promise<number> {
    const before = await currentJob();
    await agent.put('/v1/jobs', { Job: JSON.parse(edit(JSON.stringify(before))) });
    await agent.put('/v1/jobs', { Job: before });
    return before.Version + 1;
  }

  test('replaces a faulty helper in a revert, as the command does', async () => {
    const version = await addVersion((text) => text.replace('"Env":{', '"Env":{"STEPPE_APP_ASSETS":"{}",'));
    await visitAs(ci, 'apps/shop@default?tab=releases', async (page) => {
      await revert(row(page, new RegExp(`^v${version}\\D`)));
      await page.getByText(/^Reverting /).waitFor();
    });
    expect((await currentJob()).Meta).toMatchObject({ steppe_deploy_helper: '3' });
  });

  test.each([
    ['volume', '"Volumes":null', '"Volumes":{"data":{"Type":"host","Source":"steppe-shop--data"}}', /no longer exists/],
    ['value', '"Env":{', '"Env":{"LOST":"${secret.env.LOST-1700000000000}",', /has lost the stored LOST/],
  ])('refuses to revert to a release whose %s is lost', async (kind, before, after, refusal) => {
    const mounts = kind === 'volume' ? '[{"Volume":"data","Destination":"/data"}]' : 'null';
    const version = await addVersion((text) =>
      text.replace(before, () => after).replace('"VolumeMounts":null', `"VolumeMounts":${mounts}`),
    );
    const use = async (page: Page): Promise<void> => {
      await revert(row(page, new RegExp(`^v${version}\\D`)), /Return to all/);
      await page.getByRole('alert').getByText(refusal).waitFor();
    };
    await visitAs(agent.token ?? '', 'apps/shop@default?tab=releases', use, { expected: /status of 400/ });
  });

  test.each([
    ['list-jobs', 'apps', /Your token does not allow this/],
    ['list-jobs', 'apps/shop@default', /does not allow reading this app/],
    ['read-job', 'apps/shop@default', /needs the capability list-jobs/],
    ['read-job', 'apps/shop@default?tab=logs', /Your token does not allow reading logs/],
  ])('says what a token with only %s may not see at %s', async (Name, path, text) => {
    await agent.put(`/v1/acl/policy/${Name}`, { Name, Rules: `namespace "default" { capabilities = ["${Name}"] }` });
    const secret = await secretOf('/v1/acl/token', { Type: 'client', Policies: [Name] });
    await visitAs(secret, path, (page) => page.getByText(text).waitFor());
  });

  test('names the jobs that a purge leaves, as the command does', async () => {
    const leftovers = /its other jobs: "shop\/cron-report", "shop\/release"/;
    await visitAs(ci, 'jobs/shop@default', async (page) => {
      await confirm(page, 'Stop');
      await page.getByRole('button', { name: 'Purge' }).click();
      await page.getByRole('dialog', { name: 'Purge' }).getByText(leftovers).waitFor();
    });
    expect((await steppe(ci, 'job', 'stop', '-purge', '-detach', 'shop')).text).toMatch(leftovers);
  });
});
