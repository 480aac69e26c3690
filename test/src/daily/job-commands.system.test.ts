import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually, type Program } from '@steppe/testing';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DailyRegion, interrupt } from './region.js';

const region = new DailyRegion();
const { server, entry, node, cluster } = region;
beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

const shell = (script: string): object => ({
  Config: { command: '/bin/sh', args: ['-c', script] },
  Resources: { CPU: 1, MemoryMB: 16 },
});
const tagged = (id: string, line: string, type = ''): string => `[${id.slice(0, 8)} main${type && ` ${type}`}] ${line}`;
const linesOf = (text: string): readonly string[] => text.split('\n').slice(0, -1).toSorted();
const waitForLines = (program: Program, lines: readonly string[]): Promise<void> =>
  eventually(() => expect(linesOf(program.stdout)).toEqual(lines.toSorted()));

test('job logs follows a drain to another node, and a canary', async () => {
  const group = { Update: { Canary: 1, MinHealthyTime: 1e6 } };
  const release = (name: string): Promise<void> =>
    region.register('moving', { job: { Constraints: [] }, group, task: shell(`echo ${name}; exec sleep 3600`) });
  await release('one');
  const logs = region.spawn('job logs', '-f', 'moving');
  const [first = ''] = await region.waitForAllocs('moving');
  await logs.waitFor(tagged(first, 'one'));
  const { NodeID } = await server.json<{ NodeID: string }>(`/v1/allocation/${first}`);
  await server.put(`/v1/node/${NodeID}/drain`, { DrainSpec: { Deadline: -1 } });
  await region.waitForAllocs('moving', { status: 'complete' });
  const [moved = ''] = await region.waitForAllocs('moving');
  await server.put(`/v1/node/${NodeID}/drain`, { DrainSpec: null, MarkEligible: true });
  await release('two');
  const [canary = ''] = await region.waitForAllocs('moving', { version: 1 });
  await waitForLines(logs, [tagged(first, 'one'), tagged(moved, 'one'), tagged(canary, 'two')]);
  await interrupt(logs);
});

test('job logs follows updates, restarts and short-lived allocations from their first line', async () => {
  const release = (name: string): Promise<void> =>
    region.register('web', {
      group: { Count: 2 },
      task: shell(`echo ${name}; echo ready; echo warn >&2; exec sleep 3600`),
    });
  const last = (id: string): string[] => [tagged(id, 'ready'), tagged(id, 'warn', 'stderr')];
  await release('one');
  const first = await region.waitForAllocs('web', { count: 2 });
  await eventually(async () => expect(linesOf((await entry.command('job logs', 'web')).text)).toHaveLength(6));
  const logs = region.spawn('job logs', '-f', '-n=1', 'web');
  const expected = first.flatMap(last);
  await waitForLines(logs, expected);

  await release('two');
  const second = await region.waitForAllocs('web', { count: 2, version: 1 });
  expected.push(...second.flatMap((id) => [tagged(id, 'two'), ...last(id)]));
  await waitForLines(logs, expected);
  const current = await server.command('job logs', '-stderr', 'web');
  expect(linesOf(current.text)).toEqual(second.map((id) => tagged(id, 'warn', 'stderr')).toSorted());
  expect(linesOf((await server.command('job logs', '-stderr', '-all', 'web')).text)).toHaveLength(4);

  const [restarted = ''] = second;
  await server.put(`/v1/client/allocation/${restarted}/restart`, {});
  expected.push(tagged(restarted, 'two'), ...last(restarted));
  await waitForLines(logs, expected);

  await server.request('/v1/job/web?purge=true', { method: 'DELETE' });
  const once = { RestartPolicy: { Attempts: 0, Mode: 'fail' }, ReschedulePolicy: { Attempts: 0, Unlimited: false } };
  await region.register('web', { group: once, task: shell('printf unfinished; exit 1') });
  const [crashed = ''] = await region.waitForAllocs('web', { status: 'failed' });
  await waitForLines(logs, [...expected, tagged(crashed, 'unfinished')]);
  await interrupt(logs);
});

test('job logs prints each line once across rotation and restarts of all agents, and reports a gap', async () => {
  const input = cluster.write('rotating.txt', '');
  await region.register('rotating', { task: shell(`exec tail -n +1 -f ${input}`) });
  const [id = ''] = await region.waitForAllocs('rotating');
  const logFile = (number: number): string => join(node.dataDir, `alloc/${id}/alloc/logs/main.stdout.${number}`);
  let count = 0;
  /** Writes 1.2 MB, so that the log rotates within a line. */
  const write = (): void =>
    appendFileSync(input, Array.from({ length: 400 }, () => `${'€'.repeat(1_000)} #${(count += 1)}\n`).join(''));
  const logs = region.spawn('job logs', '-f', 'rotating');
  write();
  await logs.waitFor(`#${count}\n`);
  for (const agent of [node, entry, server]) {
    await agent.stop('SIGKILL');
    write();
    if (agent === node) {
      await logs.waitFor('cannot read the log on node node');
      expect(await server.command('job logs', 'rotating')).toEqual({
        code: 1,
        text: expect.stringContaining('cannot read'),
      });
    }
    await agent.start();
    await logs.waitFor(`#${count}\n`);
  }
  expect(existsSync(logFile(0))).toBe(false);
  const shorten = (text: string): string => text.replaceAll('€'.repeat(1_000), '').replaceAll(tagged(id, ''), '');
  expect(shorten(logs.stdout)).toBe(shorten(readFileSync(input, 'utf8')));
  expect(logs.stderr).not.toContain('missing');
  expect(shorten((await server.command('job logs', '-n=2', 'rotating')).text)).toBe(` #${count - 1}\n #${count}\n`);

  await node.stop('SIGKILL');
  for (let i = 0; i < 4; i += 1) write();
  await eventually(() => expect(existsSync(logFile(9))).toBe(true));
  await node.start();
  await Promise.all([logs.waitFor(`#${count}\n`), logs.waitFor('output is missing here')]);
  await interrupt(logs);

  const path = `/v1/client/fs/logs/${id}?task=main&type=stdout&file=99`;
  expect((await server.request(path)).text.slice(0, 200)).toContain('"FileEvent":"file truncated"');
  expect(await server.request(`${path}&origin=end`)).toMatchObject({ status: 400 });
});

test('job logs follows more logs than the agent allows connections, until the token loses its permission', async () => {
  const input = cluster.write('many.txt', 'before\n');
  await region.register('many', { group: { Count: 25 }, task: shell(`exec tail -n +1 -f ${input}`) });
  const ids = await region.waitForAllocs('many', { count: 25 });
  const logs = region.spawn(
    'job logs',
    await region.grant('reader', 'capabilities = ["read-job", "read-logs"]'),
    '-f',
    'many',
  );
  await waitForLines(
    logs,
    ids.map((id) => tagged(id, 'before')),
  );
  appendFileSync(input, 'after\n');
  await waitForLines(
    logs,
    ids.flatMap((id) => [tagged(id, 'before'), tagged(id, 'after')]),
  );
  const changes = `/v1/steppe/client/log-changes/${ids[0]}`;
  expect((await server.request(changes)).text.match(/"File"/g)).toHaveLength(50);
  const withoutJobs = await region.grant('logs', 'capabilities = ["read-logs"]');
  expect(await server.request(changes, { token: withoutJobs.replace('-token=', '') })).toMatchObject({ status: 403 });
  await region.grant('reader', 'capabilities = ["read-job"]');
  expect([await logs.exit, logs.stderr]).toEqual([1, expect.stringContaining('Permission denied')]);
});

test('job revert goes back to the previous release, past a scaled copy of the current one', async () => {
  const waitUntilStable = (Version: number): Promise<void> =>
    eventually(async () => expect(await server.json('/v1/job/shop')).toMatchObject({ Version, Stable: true }));
  await region.register('shop', { task: { Env: { RELEASE: 'one' } } });
  await waitUntilStable(0);
  expect(await server.command('job revert', 'shop')).toEqual({
    code: 1,
    text: expect.stringContaining('no earlier stable version'),
  });
  await region.register('shop', { task: { Env: { RELEASE: 'two' } } });
  await waitUntilStable(1);
  await server.put('/v1/job/shop/scale', { Count: 2, Target: { Group: 'front' } });
  await waitUntilStable(2);
  const { code, text } = await server.command('job revert', '-detach', 'shop');
  expect([code, ...text.split('\n').slice(0, 3)]).toEqual([
    0,
    expect.stringContaining('Reverting job "shop" from version 2 to stable version 0, submitted 2'),
    'Skipped version 1: it is the same release as version 2',
    'The count of group "front" changes from 2 to 1',
  ]);
  expect((await server.json<{ TaskGroups: unknown }>('/v1/job/shop')).TaskGroups).toMatchObject([
    { Tasks: [{ Env: { RELEASE: 'one' } }] },
  ]);
});
