import { expect, test } from '@jest/globals';
import { createTempDirectory, eventually, writeFiles } from '@steppe/testing';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { textIn } from './code-editor.js';
import { setUpConsole, submitJob, waitForAllocation } from './console-agent.js';
import { serviceJob } from './console-jobs.js';
import { confirm, heading, press } from './page-actions.js';

/** A service whose instances need two seconds to listen, and note in a file when they start and when they listen. */
function slowJob(file: string): string {
  const note = (text: string): string => `require('node:fs').appendFileSync(${JSON.stringify(file)}, '${text} ')`;
  const server = `require('node:net').createServer().listen(process.env.NOMAD_PORT_web, process.env.NOMAD_IP_web)`;
  const script = `${note('start')}; setTimeout(() => { ${note('listen')}; ${server}; }, 2000)`;
  const check = 'check { \n type = "tcp" \n interval = "1s" \n timeout = "1m" \n }';
  const service = `service { \n name = "slow" \n port = "web" \n provider = "nomad" \n ${check} \n }`;
  return serviceJob('slow', { count: 2 })
    .replace('update {', `network { \n port "web" {} \n } \n ${service} \n update {`)
    .replace('"/bin/sh"', JSON.stringify(process.execPath))
    .replace(/args .*/, `args = ["-e", ${JSON.stringify(script)}]`);
}

interface Drained {
  readonly DrainStrategy: { readonly Deadline: number; readonly ForceDeadline: string };
}

describeWith(CHROMIUM, 'chromium is not installed')('the actions of the console', () => {
  const directory = createTempDirectory();
  const dataDirectory = createTempDirectory();
  const { agent, visit } = setUpConsole({
    jobs: [],
    config: `client { alloc_dir = ${JSON.stringify(dataDirectory)} }`,
  });
  const settled = (job: string): Promise<void> =>
    eventually(async () => {
      const { Version } = await agent.json<{ readonly Version: number }>(`/v1/job/${job}`);
      expect(await agent.json(`/v1/job/${job}/deployment`)).toMatchObject({
        Status: 'successful',
        JobVersion: Version,
      });
    });
  const edit = async (page: Page, from: string, to: string): Promise<void> => {
    await page.getByRole('link', { name: 'Edit', exact: true }).click();
    const file = page.getByLabel('Job file');
    await file.getByText(from).first().waitFor();
    await file.fill((await textIn(file)).replace(from, to));
  };

  test('a restart waits until an allocation serves again, in the console as in the command', async () => {
    const file = join(directory, 'starts');
    await submitJob(agent, slowJob(file));
    await settled('slow');
    const restartsInTurn = async (restart: () => Promise<unknown>): Promise<void> => {
      writeFileSync(file, '');
      await restart();
      await eventually(() => expect(readFileSync(file, 'utf8')).toBe('start listen start listen '));
    };
    await restartsInTurn(() =>
      visit('jobs/slow@default', async (page) => {
        await confirm(page, 'Restart');
        await page.getByText('Restarted 2 allocations.').waitFor();
      }),
    );
    await restartsInTurn(() => agent.command('job restart', '-yes', 'slow'));
    await agent.json('/v1/job/slow?purge=true', { method: 'DELETE' });
  });

  test('a deployment blocks scaling and restarts, and the page says so', async () => {
    await submitJob(agent, serviceJob('stuck').replace('"0s"', '"4m"'));
    await waitForAllocation(agent, 'stuck');
    await visit('jobs/stuck@default', async (page) => {
      await page.getByLabel('Count').fill('0');
      await page.getByText('The count cannot change during a deployment.').waitFor();
      await confirm(page, 'Restart');
      await page.getByText('after 0 of 1 allocation, because a deployment of the job is active').waitFor();
    });
    await agent.json('/v1/job/stuck?purge=true', { method: 'DELETE' });
  });

  test('an edit keeps the count of a scaled group', async () => {
    await submitJob(agent, serviceJob('grown'), { keepsSource: true });
    await settled('grown');
    await agent.put('/v1/job/grown/scale', { Count: 3, Target: { Group: 'app' } });
    await visit('jobs/grown@default?tab=definition', async (page) => {
      await page.getByText('The group "app" has been scaled to 3.').waitFor();
      await edit(page, 'echo hello', 'echo again');
      await press(page, 'Plan');
      await page.getByLabel('Keep the current counts').click();
      await page.getByText(/2 to stop/).waitFor();
      await page.getByLabel('Keep the current counts').click();
      await press(page, 'Submit');
      await heading(page, 'grown').waitFor();
    });
    expect(await agent.json('/v1/job/grown')).toMatchObject({ Version: 2, TaskGroups: [{ Count: 3 }] });
    await agent.json('/v1/job/grown?purge=true', { method: 'DELETE' });
  });

  test('an edit does not undo what a colleague has submitted since it began', async () => {
    await submitJob(agent, serviceJob('shared'), { keepsSource: true });
    await visit('jobs/shared@default', async (page) => {
      await edit(page, 'echo hello', 'echo mine');
      await submitJob(agent, serviceJob('shared', { greeting: 'theirs' }), { keepsSource: true });
      await press(page, 'Plan');
      await page.getByText('Someone else has changed this job').waitFor();
      expect(await page.getByRole('button', { name: 'Submit' }).isDisabled()).toBe(true);
      await press(page, 'Take theirs');
      await page.getByLabel('Job file').getByText('echo theirs').waitFor();
      await press(page, 'Restore your draft');
      await press(page, 'Plan');
      await press(page, 'Keep yours');
      await press(page, 'Submit');
      await heading(page, 'shared').waitFor();
    });
  });

  test('a job whose file reads another file is edited as JSON', async () => {
    const source = serviceJob('reading').replace('config {', 'env { TEXT = file("a.txt") }\nconfig {');
    const text = join(writeFiles(directory, { 'a.txt': 'a' }), 'a.txt');
    writeFiles(directory, { 'job.hcl': source.replace('a.txt', text) });
    expect(await agent.command('job run', '-detach', `${directory}/job.hcl`)).toMatchObject({ code: 0 });
    const use = async (page: Page): Promise<void> => {
      await page.getByText('This is the job as JSON').waitFor();
      await press(page, 'Plan');
      await page.getByText('Updates the job "reading"').waitFor();
    };
    await visit('jobs/run?job=reading', use, { expected: /status of 400 .*parse/ });
  });

  test('the versions stay when the compared one is gone', () =>
    visit('jobs/shared@default?tab=versions&compare=99', async (page) => {
      await page.getByText('Version 99 is no longer kept').waitFor();
      await page.getByRole('heading', { name: 'Version 0' }).waitFor();
    }));

  test('a short ID opens an allocation, whose directory refreshes and whose links are followed', async () => {
    const id = await waitForAllocation(agent, 'reading');
    const local = join(dataDirectory, id, 'program', 'local');
    await visit(`allocations/${id.slice(0, 8)}?path=/program/local/`, async (page) => {
      await page.getByRole('button', { name: 'notes.txt' }).waitFor();
      writeFiles(local, { 'logs/large.txt': 'a line\n'.repeat(50_000) });
      symlinkSync('logs/large.txt', join(local, 'latest'));
      symlinkSync('logs', join(local, 'current'));
      await press(page, 'latest');
      await page.getByText(/^The first 256 KiB of 34\d/).waitFor();
      await press(page, 'current');
      await page.getByRole('button', { name: 'large.txt' }).waitFor();
    });
  });

  test('a double click changes the eligibility once', () =>
    visit('clients', async (page) => {
      await page.getByRole('link', { name: 'alder' }).click();
      await page.getByRole('button', { name: 'Mark ineligible' }).hover();
      const writes: unknown[] = [];
      page.on(
        'request',
        (request) => void (request.url().includes('/eligibility') && writes.push(request.postDataJSON())),
      );
      // The halves of a double click, between which the button becomes its opposite.
      await page.mouse.down();
      await page.mouse.up();
      await page.getByRole('button', { name: 'Mark eligible', disabled: false }).hover();
      await page.mouse.down({ clickCount: 2 });
      await page.mouse.up({ clickCount: 2 });
      await press(page, 'Drain');
      await page.getByText(/stops the group "app" of the job "reading".*No other node has room/).waitFor();
      expect(writes).toEqual([{ Eligibility: 'ineligible' }]);
    }));

  test.each([0, 5 * 3_600e9])('a new message keeps the drain deadline %d, and the other metadata', async (Deadline) => {
    const [{ ID } = { ID: '' }] = await agent.json<readonly { readonly ID: string }[]>('/v1/nodes');
    const path = `/v1/node/${ID}`;
    // A batch allocation keeps the drain going.
    await agent.put(`${path}/drain`, { MarkEligible: true });
    await submitJob(
      agent,
      serviceJob('long')
        .replace('group', 'type = "batch"\ngroup')
        .replace(/update \{[^}]*\}/, ''),
    );
    await waitForAllocation(agent, 'long');
    await agent.put(`${path}/drain`, { DrainSpec: { Deadline }, Meta: { ticket: '7' } });
    const { DrainStrategy } = await agent.json<Drained>(path);
    await visit(`clients/${ID.slice(0, 8)}`, async (page) => {
      await press(page, 'Update drain');
      const dialog = page.getByRole('dialog');
      await dialog.getByLabel('Message').fill('new disk');
      await press(dialog, 'Update drain');
      await page.getByText('The node is draining: new disk').waitFor();
    });
    expect(await agent.json(path)).toMatchObject({ DrainStrategy, LastDrain: { Meta: { ticket: '7' } } });
  });
});
